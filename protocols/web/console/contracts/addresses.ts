// Where entities and traces are. An entity is named as everywhere: "cart/alice".
import { queryOf } from "./calls";

const escaped = (entity: string): string => entity.replace(/\/(.*)/s, (_, id: string) => `/${encodeURIComponent(id)}`);

/** Of the node's API. */
export const entityPath = (entity: string): string => `/api/actors/${escaped(entity)}`;

/** Also of a type. */
export const entityAddress = (entity: string, version?: number): string => `/console/entities/${escaped(entity)}${queryOf({ version })}`;

/** `near`: the time of one of its events. Without it only the recent part of a long log is searched. */
export const traceAddress = (id: string, near?: string): string => `/console/traces/${id}${queryOf({ near })}`;
