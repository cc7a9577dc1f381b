// Finds the printed part of a label, so that a question can show it larger.

/**
 * Whether a picture is so long, like a wristband, that it is shown across.
 * @param {{width: number, height: number}} image
 */
export const isLong = ({ width, height }) => height >= 3 * width;

/**
 * Whether a picture is as long as a wristband, and already lies across.
 * @param {{width: number, height: number}} image
 */
export const isWide = ({ width, height }) => width >= 3 * height;

/**
 * Returns the part of a picture to show, as [left, top, width, height]. It leaves out the blank paper at the right and bottom. The top
 * left corner stays, so that fields keep their positions, except that a long picture also loses its blank top, and a landscape picture
 * its blank left end. Sizes go in steps, so that similar labels get the same scale.
 * @param {ImageBitmap} image
 */
export function inkedPart(image) {
  const { width, height } = image;
  const context = Object.assign(document.createElement("canvas"), { width, height }).getContext("2d", { willReadFrequently: true });
  context?.drawImage(image, 0, 0);
  const pixels = context?.getImageData(0, 0, width, height).data ?? [];
  let first = height;
  let leftmost = width;
  let right = 0;
  let bottom = 0;
  for (let i = 0; i < pixels.length; i += 4) {
    if (Math.min(pixels[i], pixels[i + 1], pixels[i + 2]) > 250) continue;
    leftmost = Math.min(leftmost, (i / 4) % width);
    right = Math.max(right, ((i / 4) % width) + 1);
    bottom = Math.ceil((i / 4 + 1) / width);
    first = Math.min(first, bottom);
  }
  if (!bottom) return [0, 0, width, height];
  const step = (isWide(image) ? height : width) / 16;
  /** @param {number} inked */
  const before = (inked) => step * Math.max(0, Math.floor(inked / step) - 2);
  const top = isLong(image) ? before(first) : 0;
  const left = width > height ? before(leftmost) : 0;
  const margin = isWide(image) ? 1.5 : 0.3; // in steps
  /** @type {(inked: number, least: number, whole: number) => number} */
  const rounded = (inked, least, whole) => Math.min(whole, step * Math.max(least, Math.ceil(inked / step + margin)));
  return [left, top, rounded(right - left, 6, width - left), rounded(bottom - top, 2, height - top)];
}
