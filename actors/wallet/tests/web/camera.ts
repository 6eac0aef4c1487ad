// A camera for a page: a canvas behind getUserMedia, at which a test holds up pictures.
import type { Page } from "playwright-core";

interface Rigged {
  heldUp?: ImageBitmap;
  films: MediaStream[];
}

export interface Camera {
  /** Askew and off centre, as a hand does. */
  holdUp: (png: Buffer) => Promise<void>;
  isOn: () => Promise<boolean>;
}

/** Loads the page anew. It then has no `BarcodeDetector`, whatever the system offers. */
export async function fitCamera(page: Page): Promise<Camera> {
  await page.addInitScript(() => {
    const rig = Object.assign(window, { films: [] }) as Rigged;
    Reflect.deleteProperty(window, "BarcodeDetector");
    navigator.mediaDevices.getUserMedia = async () => {
      const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 480 }), pen = canvas.getContext("2d")!;
      const film = canvas.captureStream(), frames = setInterval(() => {
        if (!film.active) clearInterval(frames);
        pen.reset();
        pen.fillStyle = "#8a8478";
        pen.fillRect(0, 0, canvas.width, canvas.height);
        pen.rotate(0.12);
        if (rig.heldUp) pen.drawImage(rig.heldUp, 190, 40, 330, 330);
      }, 100);
      rig.films.push(film);
      return film;
    };
  });
  await page.reload();
  return {
    holdUp: (png) => page.evaluate(async (bytes) => {
      (window as unknown as Rigged).heldUp = await createImageBitmap(new Blob([Uint8Array.from(bytes)]));
    }, [...png]),
    isOn: () => page.evaluate(() => (window as unknown as Rigged).films.some((film) => film.active)),
  };
}
