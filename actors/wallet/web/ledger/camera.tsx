import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { visible } from "../../../../protocols/web/shared/use_events";
import { makeReader } from "./readers";
import "./ledger.css";

const betweenFramesMs = 120;

const faults: Readonly<Record<string, string>> = {
  NotAllowedError: "This page may not use the camera. Allow it in the browser's settings, or type the code.",
  NotFoundError: "This device has no camera. Type the code.",
  NotReadableError: "The camera is in use by something else. Close that, or type the code.",
};

function faultOf(why: unknown): string {
  if (!isSecureContext) return "The camera requires HTTPS. Type the code.";
  return faults[(why as Error).name] ?? "The camera does not work. Type the code.";
}

/** On for as long as it is rendered and looked at. `onRead` is called for each frame that shows a code. */
export function Camera({ onRead }: { onRead: (text: string) => void }): JSX.Element {
  const screen = useRef<HTMLVideoElement>(null), latest = useRef(onRead);
  const [advice, setAdvice] = useState("Starting the camera…"), [fault, setFault] = useState<string>();
  latest.current = onRead;

  useEffect(() => {
    const video = screen.current;
    if (!video || !visible.value) return undefined;
    let on = true, stream: MediaStream | undefined;
    const turnOff = (): void => {
      on = false;
      for (const track of stream?.getTracks() ?? []) track.stop();
    };
    async function watch(shown: HTMLVideoElement): Promise<void> {
      stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: { ideal: 1280 } } });
      if (!on) return;
      shown.srcObject = stream;
      const [reader] = await Promise.all([makeReader(), shown.play()]);
      setAdvice(reader.readsBars ? "Hold the code inside the frame." : "Hold the QR code inside the frame. This browser cannot read other barcodes.");
      while (on) {
        const text = shown.readyState >= shown.HAVE_CURRENT_DATA && (await reader.read(shown));
        if (text && on) latest.current(text);
        await new Promise((over) => setTimeout(over, betweenFramesMs));
      }
    }
    watch(video).catch((why: unknown) => on && setFault(faultOf(why))).finally(turnOff);
    return turnOff;
  }, [visible.value]);

  if (fault) return <p class="notice warn" role="alert">{fault}</p>;
  return (
    <div class="stack tight">
      <div class="camera"><video ref={screen} muted playsInline aria-label="What the camera sees" /></div>
      <p class="small muted" role="status">{advice}</p>
    </div>
  );
}
