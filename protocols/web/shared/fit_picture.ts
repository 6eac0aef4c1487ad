const sideMax = 1600;
const qualities = [0.9, 0.7, 0.4];

/**
 * Scales a picture down and compresses it, because a camera's file is too large as it is. Undefined if the file is not a
 * picture. With `reencode`, the result is always a new JPEG, without metadata such as a location.
 */
export async function fitPicture(file: Blob, bytesMax: number, reencode = false): Promise<Blob | undefined> {
  const whole = await createImageBitmap(file).catch(() => undefined);
  if (!whole) return undefined;
  const scale = Math.min(1, sideMax / Math.max(whole.width, whole.height));
  if (scale === 1 && file.size <= bytesMax && !reencode) return file;
  const canvas = new OffscreenCanvas(Math.ceil(whole.width * scale), Math.ceil(whole.height * scale)), pen = canvas.getContext("2d")!;
  Object.assign(pen, { fillStyle: "white", imageSmoothingQuality: "high" }).fillRect(0, 0, canvas.width, canvas.height);
  pen.drawImage(whole, 0, 0, canvas.width, canvas.height);
  let shrunk: Blob | undefined;
  for (const quality of qualities) if (!shrunk || shrunk.size > bytesMax) shrunk = await canvas.convertToBlob({ type: "image/jpeg", quality });
  return shrunk;
}
