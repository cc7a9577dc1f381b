// Finds the printed part of a label, so that a question can show it larger.

/**
 * Whether a picture is so long, like a wristband, that it is shown across.
 * @param {{width: number, height: number}} image
 */
export const isLong = ({ width, height }) => height >= 3 * width;

/**
 * Returns the part of a picture to show, as [left, top, width, height]. It leaves out the blank paper at the right and bottom. The top
 * left corner stays, so that fields keep their positions, except that a long picture also loses its blank top. Sizes go in steps, so
 * that similar labels get the same scale.
 * @param {ImageBitmap} image
 */
export function inkedPart(image) {
  const { width, height } = image;
  const context = new OffscreenCanvas(width, height).getContext("2d", { willReadFrequently: true });
  context?.drawImage(image, 0, 0);
  const pixels = context?.getImageData(0, 0, width, height).data ?? [];
  let first = height;
  let right = 0;
  let bottom = 0;
  for (let i = 0; i < pixels.length; i += 4) {
    if (Math.min(pixels[i], pixels[i + 1], pixels[i + 2]) > 240) continue;
    right = Math.max(right, (i / 4) % width);
    bottom = Math.ceil((i / 4 + 1) / width);
    first = Math.min(first, bottom);
  }
  if (!bottom) return [0, 0, width, height];
  const step = width / 16;
  const top = isLong(image) ? step * Math.max(0, Math.floor(first / step) - 2) : 0;
  /** @type {(inked: number, least: number, whole: number) => number} */
  const rounded = (inked, least, whole) => Math.min(whole, step * Math.max(least, Math.ceil(inked / step + 0.3)));
  return [0, top, rounded(right, 6, width), rounded(bottom - top, 2, height - top)];
}
