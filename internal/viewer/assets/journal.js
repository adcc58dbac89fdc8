// @ts-check

/**
 * @typedef {Record<string, any>} Values
 * @typedef {{at: number} & Values} Step An act, and its time in ms. Without `do` it only waits.
 */

export const longestReplay = 3600; // s of a run that a link can repeat

// names has the address's name for each setting of a cluster. There, speed is that of the playback.
const names = {
  protocol: 'protocol', other: 'other', nodes: 'nodes', seed: 'seed', speed: 'scale', fail: 'fail', delay: 'delay',
  drift: 'drift',
};
const alwaysNamed = ['protocol', 'nodes', 'seed'];

// Journal has all that is needed to repeat a simulation: the settings of its cluster, and a script or the user's acts.
export class Journal {
  /**
   * @param {Values} usual the settings of a cluster whose address names none
   * @param {Values} link the values of an address
   */
  constructor(usual, link) {
    this.usual = usual;
    this.settings = { ...usual };
    for (const [key, name] of Object.entries(names)) if (name in link) this.settings[key] = link[name];
    const seed = Number(this.settings.seed);
    this.settings.seed = Number.isSafeInteger(seed) ? seed : usual.seed;
    /** @type {string | undefined} */
    this.text = link.text;
    /** @type {Step[]} */
    this.acts = link.acts && !link.text ? JSON.parse(link.acts) : [];
  }

  /**
   * namedBy reports whether an address says which run it means.
   * @param {Values} link
   */
  static namedBy(link) { return [...Object.values(names), 'script', 'text', 'acts'].some((name) => name in link); }

  /**
   * note adds an act that the simulation has accepted.
   * @param {Values} act
   * @param {number} at ms
   */
  note(act, at) {
    const { do: what, ...rest } = act;
    if (what === 'new') Object.assign(this.settings, rest);
    if (what === 'new' || what === 'script') Object.assign(this, { text: act.text, acts: [] });
    else if (what !== 'pace') this.acts.push({ at, ...act });
  }

  // link returns the journal as values of an address.
  get link() {
    const settings = Object.entries(names)
      .filter(([key]) => alwaysNamed.includes(key) || this.settings[key] !== this.usual[key])
      .map(([key, name]) => [name, this.settings[key]]);
    const acts = this.acts.length ? JSON.stringify(this.acts) : '';
    return { ...Object.fromEntries(settings), text: this.text, acts };
  }

  /**
   * steps returns what repeats the run until just after a time.
   * @param {number} t s
   * @returns {Step[]}
   */
  steps(t) {
    const acts = this.text ? [{ at: 0, do: 'script', text: this.text }] : this.acts;
    return [{ at: 0, do: 'new', ...this.settings }, ...acts, { at: 1000 * Math.ceil(Math.min(t, longestReplay) + 1) }];
  }
}

/**
 * readActs checks the acts of an address. The simulator checks their arguments.
 * @param {string} text
 */
export function readActs(text) {
  /** @param {Step} act */
  const valid = (act) => Number.isInteger(act.at) && act.at <= 1000 * longestReplay &&
    !['new', 'script', 'pace'].includes(act.do);
  try {
    if (JSON.parse(text).every(valid)) return { value: text };
  } catch { /* the text is no list of acts */ }
  return { wrong: 'want a list of acts in the first hour of a run, as the page writes it' };
}
