import { State } from './state.js';
import { Chronicle } from './chronicle.js';

const memory = 96 << 20;   // maximum size of all keyframes in bytes
const closest = 512;       // minimum number of events between keyframes
const longest = 400_000;   // maximum number of events kept for an endless stream

// History keeps the events of a stream and returns the state at any time. Events are numbered from
// the beginning of the stream. The numbers stay the same when old events are dropped.
export class History {
  constructor() {
    this.endless = false; // if true, old events are dropped
    this.clear();
  }

  clear() {
    this.events = [];
    this.base = 0;             // number of events[0]
    this.head = new State();   // after all events
    this.keyframes = [{ number: 0, state: new State() }];
    this.spacing = closest;
    this.cursor = new State(); // state after `position` events, reused between calls
    this.position = 0;
    this.recalled = null;      // {count, state}: the last result of past
    this.chronicle = new Chronicle();
    this.generation = (this.generation ?? 0) + 1;
  }

  get length() { return this.base + this.events.length; }
  get start() { return this.events.length ? this.events[0].t : 0; }
  get finish() { return this.head.t; }
  event(number) { return this.events[number - this.base]; }

  // append adds events of the stream. A `run` event starts a new history.
  append(events) {
    for (const e of events) {
      if (!e || typeof e.k !== 'string' || !Number.isFinite(e.t)) continue;
      if (e.k === 'run' && this.length > 0) this.clear();
      if (this.length > 0 && e.t < this.head.t) e.t = this.head.t; // time never decreases
      const number = this.length;
      this.events.push(e);
      this.chronicle.note(e, number, this.head);
      this.head.fold(e, number);
      this.chronicle.noted(e, number, this.head);
      if (this.length - this.keyframes.at(-1).number >= this.spacing) this.keep();
    }
    if (this.endless && this.events.length > longest) this.drop();
  }

  keep() {
    this.keyframes.push({ number: this.length, state: this.head.copy() });
    const most = Math.max(8, Math.floor(memory / this.head.bytes));
    if (this.keyframes.length <= most) return;
    this.spacing *= 2;
    this.keyframes = this.keyframes.filter((_, i) => i % 2 === 0);
  }

  // drop removes about the older half of the events, up to a keyframe.
  drop() {
    const half = this.base + this.events.length / 2;
    const first = this.keyframes.findLastIndex((k) => k.number <= half);
    if (first <= 0) return;
    this.keyframes.splice(0, first);
    const number = this.keyframes[0].number;
    this.events.splice(0, number - this.base);
    this.base = number;
    this.chronicle.drop(this.start, number);
    if (this.position < number) this.jump(this.keyframes[0]);
  }

  // count returns the number of events up to time t.
  count(t) {
    let low = 0, high = this.events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.events[middle].t <= t) low = middle + 1; else high = middle;
    }
    return this.base + low;
  }

  at(t) { return this.after(this.count(t)); }

  // after returns the state after that many events. The next call may change the returned object.
  after(count) {
    count = Math.min(Math.max(count, this.base), this.length);
    let near = 0;
    for (let low = 0, high = this.keyframes.length - 1; low <= high;) {
      const middle = (low + high) >> 1;
      if (this.keyframes[middle].number <= count) { near = middle; low = middle + 1; } else high = middle - 1;
    }
    const key = this.keyframes[near];
    if (this.position > count || this.position < key.number) this.jump(key);
    for (; this.position < count; this.position++) this.cursor.fold(this.event(this.position), this.position);
    return this.cursor;
  }

  // past is like after, but leaves the object that after has returned as it is.
  past(count) {
    if (this.recalled?.count !== count) {
      const key = this.keyframes.findLast((k) => k.number <= count), state = key.state.copy();
      for (let number = key.number; number < count; number++) state.fold(this.event(number), number);
      this.recalled = { count, state };
    }
    return this.recalled.state;
  }

  jump(key) {
    this.cursor = key.state.copy();
    this.position = key.number;
  }
}
