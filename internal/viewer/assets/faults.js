// @ts-check

/** @typedef {{from: string, to: string, loss?: number, calls?: string}} Link */

// Faults has the faults in force, as the harness has reported them. It names processes, and never changes.
export class Faults {
  /** @param {{down?: Record<string, string>, groups?: string[][], links?: Link[], loss?: number}} event */
  constructor({ down = {}, groups = [], links = [], loss = 0 } = {}) {
    this.down = new Map(Object.entries(down));
    this.groups = groups;
    this.links = links;
    this.loss = loss;
    this.byEnds = new Map(links.map((link) => [`${link.from} ${link.to}`, link]));
  }

  /**
   * side returns the number of a process's group in the partition, or 0 if no group names it.
   * @param {string} name
   */
  side(name) { return 1 + this.groups.findIndex((group) => group.includes(name)); }

  /** @type {(from: string, to: string) => Link} */
  link(from, to) { return this.byEnds.get(`${from} ${to}`) || { from, to }; }

  /**
   * drops reports whether all messages from one process to another are lost.
   * @param {string} from
   * @param {string} to
   */
  drops(from, to) { return this.side(from) !== this.side(to) || this.link(from, to).loss === 1; }

  /**
   * blocks reports whether no call of one process reaches another.
   * @param {string} from
   * @param {string} to
   */
  blocks(from, to) { return this.drops(from, to) || Boolean(this.link(from, to).calls); }

  // cuts returns the links that carry no calls.
  get cuts() { return this.links.filter((link) => link.loss === 1 || link.calls); }

  // lossy returns the other links with a fault.
  get lossy() { return this.links.filter((link) => link.loss !== 1 && !link.calls); }
}
