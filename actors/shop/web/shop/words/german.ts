import { names } from "./german_names";
import { refusals } from "./german_refusals";
import { support } from "./german_support";
import { texts } from "./german_texts";

export const german = { ...names, ...refusals, ...support, ...texts };
