// A code for one payment, from being shown until its money is there. The till and the wallet both ask for money with it.
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { cross, Icon, tick } from "../../../../protocols/web/design/icon";
import { Loaded, Refusal } from "../../../../protocols/web/design/states";
import type { Barcode, Statement } from "../../../../protocols/web/shared/client";
import { moment, money } from "../../../../protocols/web/shared/format";
import { node } from "../../../../protocols/web/shared/node";
import { type Outcome, useAct, useAnswer } from "../../../../protocols/web/shared/use_answer";
import { type LiveAccount, nameOf } from "./accounts";
import { inFours } from "./codes";
import "./ledger.css";

/** `setTimeout` takes a longer time for none at all. */
const timeoutMsMax = 2 ** 31 - 1;

interface Standing {
  code: Barcode.State;
  arrived: Statement.Line | undefined;
}

/** A code counts as paid when the account's statement has the payment that claimed it: not before, and by no other money. */
async function standingOf(number: string, signal: AbortSignal): Promise<Outcome<Standing>> {
  const told = await node.state(`barcode/${number}`, { signal });
  if (!told.ok) return told;
  const code = told.value;
  if (!code.paymentId) return { ok: true, value: { code, arrived: undefined } };
  const lines = await node.query("Statement", { account: code.account, transfer: code.paymentId, direction: "in" }, { signal });
  if (!lines.ok) return lines;
  // The payer chooses the ids of his transfers, so one with this id may be of any amount.
  const arrived = lines.value.items.find((line) => line.transferId === code.paymentId && line.minor >= code.amount.minor);
  return { ok: true, value: { code, arrived } };
}

function Drawing({ svg }: { svg: Blob }): JSX.Element {
  const address = useMemo(() => URL.createObjectURL(svg), [svg]);
  useEffect(() => () => URL.revokeObjectURL(address), [address]);
  return <img src={address} alt="QR code to pay with" width={272} height={272} />;
}

/** To scan, and to type. */
function Faces({ number }: { number: string }): JSX.Element {
  const faces = useAnswer<{ svg: Blob; digits: string }>(async (signal) => {
    const [drawn, spelt] = await Promise.all([
      node.query("BarcodePicture", { id: number, symbology: "qr", format: "svg" }, { signal }),
      node.query("BarcodePicture", { id: number, symbology: "code128", format: "text" }, { signal }),
    ]);
    if (!drawn.ok) return drawn;
    return spelt.ok ? { ok: true, value: { svg: drawn.value, digits: await spelt.value.text() } } : spelt;
  }, [number]);
  return <Loaded from={faces}>{({ svg, digits }) => <figure><Drawing svg={svg} /><figcaption>{inFours(digits)}</figcaption></figure>}</Loaded>;
}

function useHasPassed(instant: string | undefined): boolean {
  const [passed, setPassed] = useState<string>();
  useEffect(() => {
    const leftMs = instant ? Date.parse(instant) - Date.now() : Infinity;
    const timer = leftMs <= timeoutMsMax ? setTimeout(() => setPassed(instant), leftMs) : undefined;
    return () => clearTimeout(timer);
  }, [instant]);
  return instant !== undefined && passed === instant;
}

function sentenceOf({ code, arrived }: Standing, over: boolean): string {
  if (arrived) return `Paid by ${nameOf(arrived.with)}`;
  if (code.status === "withdrawn") return "Withdrawn. Nobody can pay it any more.";
  if (code.status !== "live") return "Somebody is paying. The money is not here yet.";
  return over ? "The code expired without being paid." : "Waiting for the payment";
}

interface ShownCodeProps {
  number: string;
  account: LiveAccount;
  /** What leads on when it has been paid or withdrawn. */
  children: (paid: boolean) => ComponentChildren;
}

export function ShownCode({ number, account, children }: ShownCodeProps): JSX.Element {
  const standing = useAnswer((signal) => standingOf(number, signal), [number]), withdrawal = useAct();
  const seen = useRef(account.version), over = useHasPassed(standing.value?.code.expiresAt);
  useEffect(() => {
    if (seen.current !== account.version || over) standing.again();
    seen.current = account.version;
  }, [account.version, over]);

  async function withdraw(): Promise<void> {
    // That it is accepted says little: so it is for a code that has just been paid.
    await withdrawal.run(() => node.ask(`barcode/${number}`, "withdraw"));
    standing.again();
  }

  return (
    <Loaded from={standing}>
      {(now) => {
        const { code, arrived } = now, ended = arrived !== undefined || code.status === "withdrawn";
        const amount = arrived ? { ...code.amount, minor: arrived.minor } : code.amount;
        return (
          <div class={arrived ? "card outcome good" : "card outcome"}>
            {ended && <span class="disc"><Icon of={arrived ? tick : cross} /></span>}
            <div class="stack tight">
              <p class="sum">{amount.minor ? money(amount) : "Any amount"}</p>
              {code.memo && <p class="muted">{code.memo}</p>}
            </div>
            {!ended && <Faces number={number} />}
            <div>
              <p role="status"><b>{sentenceOf(now, over)}</b></p>
              {!ended && !over && code.expiresAt && <p class="small muted">until {moment(code.expiresAt)}</p>}
            </div>
            {!ended && <Refusal why={withdrawal.problem} />}
            {ended ? children(arrived !== undefined) : <button type="button" aria-disabled={withdrawal.busy} onClick={withdraw}>Withdraw the code</button>}
          </div>
        );
      }}
    </Loaded>
  );
}
