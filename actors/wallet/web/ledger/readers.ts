// Finding a code in what a camera sees: by the browser where it can, else by a library that knows QR codes alone.

export interface Reader {
  readsBars: boolean;
  /** Undefined if the picture shows none. */
  read: (video: HTMLVideoElement) => Promise<string | undefined>;
}

/** Of the Shape Detection API, which TypeScript's library does not have. */
declare class BarcodeDetector {
  constructor(options: { formats: string[] });
  static getSupportedFormats(): Promise<string[]>;
  detect(source: HTMLVideoElement): Promise<{ rawValue: string }[]>;
}

const wanted = ["qr_code", "code_128", "ean_13", "ean_8", "upc_a"];
/** Larger frames take longer, and show no more of a code at arm's length. */
const framePixelsMax = 960;

async function browsersReader(): Promise<Reader | undefined> {
  if (!("BarcodeDetector" in window)) return undefined;
  // Some have the class, and no service behind it.
  const formats = (await BarcodeDetector.getSupportedFormats().catch(() => [])).filter((format) => wanted.includes(format));
  if (!formats.includes("qr_code")) return undefined;
  const detector = new BarcodeDetector({ formats });
  return { readsBars: formats.length > 1, read: async (video) => (await detector.detect(video))[0]?.rawValue };
}

async function librarysReader(): Promise<Reader> {
  const { decodeQR } = await import("qr/decode.js");
  const canvas = document.createElement("canvas"), pen = canvas.getContext("2d", { willReadFrequently: true })!;
  async function read(video: HTMLVideoElement): Promise<string | undefined> {
    const scale = Math.min(1, framePixelsMax / Math.max(video.videoWidth, video.videoHeight));
    [canvas.width, canvas.height] = [video.videoWidth * scale, video.videoHeight * scale];
    pen.drawImage(video, 0, 0, canvas.width, canvas.height);
    const frame = pen.getImageData(0, 0, canvas.width, canvas.height);
    try {
      return decodeQR(frame);
    } catch {
      return undefined; // its way to say that there is none
    }
  }
  return { readsBars: false, read };
}

export const makeReader = async (): Promise<Reader> => (await browsersReader()) ?? librarysReader();
