// The node downloads the pictures that an import links to. This page scales them down and uploads them.
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Refusal } from "../../../../../protocols/web/design/states";
import type { ImportFaults } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { type Outcome, useAct } from "../../../../../protocols/web/shared/use_answer";
import { base64Of } from "../../../../../protocols/web/shared/bytes";
import { Card, some } from "../../../../../protocols/web/design/admin/lists";
import { fitting } from "./pictures";

interface Progress {
  fetched: number;
  failures: { line: number; url: string; reason: string }[];
}

/** Returns the reason if this picture cannot be used. A problem ends the whole download. */
async function upload({ pictureId, content, text, error }: ImportFaults.DownloadedPicture): Promise<Outcome<string | undefined>> {
  if (error) return { ok: true, value: error };
  const file = await fitting(new Blob([Uint8Array.from(atob(content), (character) => character.charCodeAt(0))]));
  if (!file) return { ok: true, value: "the picture cannot be decoded" };
  const uploaded = await node.ask(`picture/${pictureId}`, "upload", { content: base64Of(new Uint8Array(await file.arrayBuffer())), text });
  if (uploaded.ok) return { ok: true, value: undefined };
  return uploaded.status === 400 ? { ok: true, value: uploaded.detail } : uploaded;
}

/** Skips the pictures that the shop has, so it can be repeated. Stops when `onProgress` returns false. */
async function fetchPictures(importId: string, onProgress: (progress: Progress) => boolean): Promise<Outcome<true>> {
  const progress: Progress = { fetched: 0, failures: [] };
  let cursor: string | undefined;
  while (onProgress({ ...progress })) {
    const next = await node.query("DownloadImportPicture", { importId, cursor });
    if (!next.ok) return next;
    const { url, line, nextCursor } = next.value;
    if (url) {
      const failure = await upload(next.value);
      if (!failure.ok) return failure;
      if (failure.value) progress.failures.push({ line, url, reason: failure.value });
      else progress.fetched += 1;
    }
    cursor = nextCursor;
    if (!cursor) break;
  }
  onProgress({ ...progress });
  return { ok: true, value: true };
}

export function ImportPictures({ importId }: { importId: string }): JSX.Element {
  const fetching = useAct(), shown = useRef(true), [progress, setProgress] = useState<Progress>();
  const start = (): void => void fetching.run(() => fetchPictures(importId, (now) => (setProgress(now), shown.current)));
  useEffect(() => {
    start();
    return () => void (shown.current = false);
  }, []);
  const fetched = some(progress?.fetched ?? 0, "picture"), failures = progress?.failures ?? [];
  const retry = !fetching.busy && (failures.length > 0 || fetching.problem) && <button type="button" class="small" onClick={start}>Retry the missing pictures</button>;
  return (
    <Card title="Pictures" acts={retry}>
      <p role="status">{fetching.busy || !progress ? `Downloading: ${fetched} so far. Leaving this page stops it.` : `${fetched} downloaded, ${failures.length} failed.`}</p>
      <Refusal why={fetching.problem} />
      {failures.length > 0 && <ul class="small">{failures.map(({ line, url, reason }) => <li key={url}>Line {line}: {url}: {reason}</li>)}</ul>}
    </Card>
  );
}
