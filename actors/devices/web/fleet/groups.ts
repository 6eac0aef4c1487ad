import type { Fleet } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import { type Answer, useAnswer } from "../../../../protocols/web/shared/use_answer";

/** The first 200 groups, for selects. */
export const useGroups = (): Answer<Fleet.BvDeviceGroupsPage> => useAnswer((signal) => node.query("ListBvDeviceGroups", { limit: 200 }, { signal }), []);

export const groupName = (groups: Fleet.BvDeviceGroupsPage | undefined, id: string): string => groups?.items.find((group) => group.id === id)?.name || id;

/** IDs and names. `current` is included even if it is not on the first page. */
export const groupOptions = (groups: Fleet.BvDeviceGroupsPage | undefined, current = ""): [string, string][] =>
  [...new Set([...(groups?.items ?? []).map((group) => group.id), current])].filter(Boolean).map((id) => [id, groupName(groups, id)]);
