import { make } from './dom.js';

// setProse shows the Markdown of lessons: paragraphs, indented commands, **terms** and `code`. A link
// to a page of the manual becomes the name of that page.
export function setProse(el, text) {
  if (el.prose === text) return;
  el.prose = text;
  el.replaceChildren(...text.split('\n\n').filter(Boolean).map((block) => {
    if (block.startsWith('    ')) return make('pre', '', block.replace(/^ {4}/gm, ''));
    const plain = block.replace(/\[([^\]]+)\]\((.+?)\)/g, '$1 (docs/$2)').replace(/(\d)\s(s\b|%)/g, '$1\u00a0$2');
    const p = make('p');
    p.append(...plain.split(/(\*\*.+?\*\*|`.+?`)/s).map((part, i) => {
      if (i % 2 === 0) return part;
      return part[0] === '`' ? make('code', '', part.slice(1, -1)) : make('b', '', part.slice(2, -2));
    }));
    return p;
  }));
}
