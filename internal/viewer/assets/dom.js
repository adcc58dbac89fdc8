// The functions here update the page in place. Existing elements are reused, so that scroll
// position, selection and focus are kept.

export function setText(el, text) {
  if (el.textContent === text) return;
  if (el.childNodes.length === 1 && el.firstChild.nodeType === Node.TEXT_NODE) el.firstChild.data = text;
  else el.textContent = text;
}

export function setClass(el, name, on) {
  if (el.classList.contains(name) !== Boolean(on)) el.classList.toggle(name, Boolean(on));
}

export function setAttribute(el, name, value) {
  if (value === null) { if (el.hasAttribute(name)) el.removeAttribute(name); return; }
  if (el.getAttribute(name) !== String(value)) el.setAttribute(name, value);
}

export function setAttributes(el, values) {
  for (const [name, value] of Object.entries(values)) setAttribute(el, name, value);
}

export function setHidden(el, hidden) { if (el.hidden !== hidden) el.hidden = hidden; }

export function make(tag, className = '', text = '') {
  const el = document.createElement(tag);
  if (className) el.className = className;
  if (text) el.textContent = text;
  return el;
}

// drawn makes an SVG element, and appends it to the parent if there is one.
export function drawn(parent, tag, attributes = {}, text = '') {
  const el = document.createElementNS('http://www.w3.org/2000/svg', tag);
  setAttributes(el, attributes);
  el.textContent = text;
  parent?.append(el);
  return el;
}

// patchList updates a parent to have one child for each item, in order. Children are reused by key.
export function patchList(parent, items, keyOf, create, update) {
  const old = parent.patched ?? new Map();
  const now = new Map();
  for (const item of items) now.set(keyOf(item), old.get(keyOf(item)) ?? null);
  // Unwanted children are removed first, so that the others need not move.
  for (const [key, el] of old) if (!now.has(key)) el.remove();
  let at = parent.firstElementChild;
  for (const item of items) {
    const key = keyOf(item);
    const el = now.get(key) ?? create(item);
    now.set(key, el);
    update?.(el, item);
    if (el === at) at = at.nextElementSibling;
    else parent.insertBefore(el, at);
  }
  parent.patched = now;
}
