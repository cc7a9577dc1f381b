// The servers' time. A browser's own clock may be wrong by hours, and deadlines and sessions go by the servers'.

/** The latest reading of a server's clock, and this browser's two clocks when it arrived. */
let reading = { time: Date.now(), steady: performance.now(), wall: Date.now(), taken: false };

/** A response that took longer than this says too little about the time, in milliseconds. */
const slowest = 2000;

/**
 * Sets the clock by a response.
 * @param {string} time Its header Printq-Time.
 * @param {number} asked When the request was sent, by performance.now().
 */
export function setClock(time, asked) {
  const steady = performance.now();
  if (!reading.taken || steady - asked < slowest) reading = { time: Date.parse(time), steady, wall: Date.now(), taken: true };
}

/** Returns the servers' time in milliseconds. It is never ahead, but lags after the computer has slept, until the next response. */
export const earliest = () => reading.time + performance.now() - reading.steady;

/** Like earliest, but it counts sleep. It is ahead if somebody has just put the computer's clock forward. */
export const latest = () => Math.max(earliest(), reading.time + Date.now() - reading.wall);

/** @param {number} ms */
export const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
