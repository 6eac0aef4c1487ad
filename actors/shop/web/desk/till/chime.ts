// Two rising notes, made here: money has arrived.
import { effect, signal } from "@preact/signals";

const storageKey = "bv-till-sound", notesHz = [880, 1319], apartSeconds = 0.12, ringSeconds = 0.6;

export const sounds = signal(localStorage.getItem(storageKey) !== "off");
effect(() => (sounds.value ? localStorage.removeItem(storageKey) : localStorage.setItem(storageKey, "off")));

let speaker: AudioContext | undefined;

/** Browsers let a page sound only if it has asked for that during a click or a key. */
export function readySpeaker(): void {
  speaker ??= new AudioContext();
  void speaker.resume();
}

export function chime(): void {
  if (!sounds.value || !speaker) return;
  for (const [place, frequency] of notesHz.entries()) {
    const at = speaker.currentTime + place * apartSeconds;
    const note = new OscillatorNode(speaker, { frequency }), loudness = new GainNode(speaker);
    loudness.gain.setValueAtTime(0.25, at).exponentialRampToValueAtTime(0.001, at + ringSeconds);
    note.connect(loudness).connect(speaker.destination);
    note.start(at);
    note.stop(at + ringSeconds);
  }
}
