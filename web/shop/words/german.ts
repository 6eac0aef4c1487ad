import { names } from "./german_names";
import { refusals } from "./german_refusals";
import { texts } from "./german_texts";

export const german = { ...names, ...refusals, ...texts };
