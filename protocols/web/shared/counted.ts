import { count } from "./format";

/** "1 member", "1,200 members" */
export const counted = (amount: number, noun: string): string => `${count(amount)} ${noun}${amount === 1 ? "" : "s"}`;
