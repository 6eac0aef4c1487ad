import { node } from "../../../protocols/web/shared/node";

const recorded = new Set<string>();

/** Call it when a response that names an experiment is on the screen, in every variant alike. */
export async function recordExposure(experiment: string | null | undefined): Promise<void> {
  if (!experiment || recorded.has(experiment)) return;
  recorded.add(experiment);
  const outcome = await node.ask("bv_participant", "expose", { experiment });
  if (!outcome.ok) recorded.delete(experiment);
}
