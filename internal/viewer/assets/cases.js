// @ts-check
// cases has the web UI's texts for the test cases of monitor/testcase, by their numbers. A case without an entry is
// shown as "test case 5", and has no button in the lab.
/** @type {Record<number, {title: string, button: string, measures: string, act: string}>} */
export const cases = {
  1: {
    title: 'one death', button: 'until one death is found',
    measures: 'to find one death', act: 'Kill a node now.',
  },
  2: {
    title: 'deaths at once', button: 'until two deaths are found',
    measures: 'to find two deaths', act: 'Kill two nodes now.',
  },
  3: {
    title: 'a return', button: 'until all know of a return',
    measures: 'until all nodes know that a failed node is back',
    act: 'Kill a node, and start it again once it is declared failed.',
  },
};
