// @ts-check

/** @typedef {{x: number, y: number, width: number, height: number}} Box x and y are its centre. */

// Directions in which a label looks for room, in degrees from the one that points away from the ring.
const turns = [0, 25, -25, 50, -50, 180, 155, -155, 130, -130, 75, -75, 105, -105];

/** @type {(box: Box, spot: number[]) => number} */
const distance = (box, [x, y]) => Math.hypot(
  Math.max(0, Math.abs(box.x - x) - box.width / 2), Math.max(0, Math.abs(box.y - y) - box.height / 2));

/** @type {(a: Box, b: Box) => boolean} */
const meet = (a, b) => 2 * Math.abs(a.x - b.x) < a.width + b.width && 2 * Math.abs(a.y - b.y) < a.height + b.height;

// Room places labels beside the nodes of a ring, so that they cover neither a node nor each other.
export class Room {
  /**
   * @param {{width: number, height: number}} frame the picture, whose centre is that of the ring
   * @param {number[][]} spots the centres of the nodes
   * @param {number} clearance from the centre of a node to any label
   * @param {Box[]} taken
   */
  constructor(frame, spots, clearance, taken) {
    this.frame = frame;
    this.spots = spots;
    this.clearance = clearance;
    this.taken = taken;
  }

  /**
   * take reserves room beside a node, and returns its centre as seen from the node. It returns null if there is none.
   * @param {number[]} spot
   * @param {number} width
   * @param {number} height
   */
  take(spot, width, height) {
    const [x, y] = spot;
    for (const turn of turns) {
      const angle = Math.atan2(y, x) + turn * Math.PI / 180, box = { x, y, width, height };
      while (distance(box, spot) < this.clearance) {
        box.x += Math.cos(angle);
        box.y += Math.sin(angle);
      }
      if (!this.free(box)) continue;
      this.taken.push(box);
      return { x: box.x - x, y: box.y - y };
    }
    return null;
  }

  /** @param {Box} box */
  free(box) {
    const { width, height } = this.frame;
    return 2 * Math.abs(box.x) + box.width <= width && 2 * Math.abs(box.y) + box.height <= height &&
      this.spots.every((spot) => distance(box, spot) >= this.clearance) && !this.taken.some((b) => meet(b, box));
  }
}
