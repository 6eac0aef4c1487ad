import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Link } from "wouter-preact";
import { cross, Icon } from "../../../../protocols/web/design/icon";
import { Page } from "../../../../protocols/web/design/page";
import { arrowUp } from "../../../../protocols/web/design/social/icons";
import { Empty, Refusal } from "../../../../protocols/web/design/states";
import { counted } from "../../../../protocols/web/shared/counted";
import { recordExposure } from "../../../shared/web/experiments";
import { node, reachable } from "../../../../protocols/web/shared/node";
import { throttled } from "../../../../protocols/web/shared/throttle";
import { Composer } from "../posts/composer";
import { PostCard } from "../posts/post_card";
import { currentOf } from "../posts/versions";
import { keyOf, myEntity, refOf } from "../types";
import { checkSoon } from "./live";
import type { Order } from "./query";
import { hasShop, SaleCard, Ticker } from "./sales";
import { dismissResume, entryKey, loadOlder, loadTimeline, order, problem, scroll, setOrder, showWaiting, type Timeline, timeline, waitingMax } from "./timeline";

const orders: Record<Order, string> = { CHRONOLOGICAL: "Latest", RANKED: "Top" };
const positionIntervalMs = 3000, preloadMargin = "600px";

let savedPosition = "";

/** Saves the first visible post once the user has scrolled past another, so that merely opening the page keeps the old position. */
const savePosition = throttled(() => {
  const cards = [...document.querySelectorAll<HTMLElement>(".timeline > [data-post]")], index = cards.findIndex((card) => card.getBoundingClientRect().bottom > 0);
  const key = cards[index]?.dataset["post"], post = timeline.peek()?.entries.find((entry) => entry.post && keyOf(entry.post) === key)?.post;
  if (index < 1 || !post || key === savedPosition || order.peek() !== "CHRONOLOGICAL") return;
  savedPosition = keyOf(post);
  void node.ask(myEntity, "markRead", refOf(post));
}, positionIntervalMs);

function OlderButton({ cursor }: { cursor: string }): JSX.Element {
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && void loadOlder(), { rootMargin: preloadMargin });
    if (button.current) observer.observe(button.current);
    return () => observer.disconnect();
  }, [cursor]);
  return <button ref={button} type="button" onClick={() => void loadOlder()}>Older posts</button>;
}

function Entries({ shown }: { shown: Timeline }): JSX.Element {
  const list = useRef<HTMLDivElement>(null), { entries, ticker, olderCursor, resumeCursor } = shown;
  const newPosts = shown.waiting.filter(({ post }) => post && currentOf(post)).length;
  const newLabel = shown.hasGap ? (newPosts >= waitingMax ? `More than ${waitingMax} new posts` : "Newest posts") : counted(newPosts, "new post");
  const experiment = entries.length > 0 ? shown.experiment : undefined;
  useEffect(() => void recordExposure(experiment), [experiment]);
  async function startAt(loading: Promise<void>): Promise<void> {
    await loading;
    scrollTo(0, 0);
    list.current?.focus({ preventScroll: true });
  }
  return (
    <>
      {resumeCursor && order.value === "CHRONOLOGICAL" && (
        <div class="row apart resume">
          <button type="button" class="small" onClick={() => void startAt(loadTimeline(resumeCursor).then(checkSoon))}>Continue where you were</button>
          <button type="button" class="quiet square" aria-label="Dismiss" onClick={dismissResume}><Icon of={cross} /></button>
        </div>
      )}
      <div class="new-posts" role="status">
        {(newPosts > 0 || shown.hasGap) && <button type="button" class="primary small" onClick={() => void startAt(showWaiting())}><Icon of={arrowUp} />{newLabel}</button>}
      </div>
      <div ref={list} class="timeline stack" tabIndex={-1}>
        {entries.map((entry) => {
          // The ticker has the current numbers, and lacks a sale that has ended.
          const sale = hasShop && entry.sale && ticker.find(({ saleId }) => saleId === entry.sale?.saleId);
          return entry.post ? <PostCard key={entryKey(entry)} post={entry.post} /> : sale && <SaleCard key={entryKey(entry)} sale={sale} />;
        })}
      </div>
      {olderCursor ? <OlderButton cursor={olderCursor} /> : (
        <Empty>
          <p>{entries.some(({ promoted }) => !promoted) ? "You have reached the end of the posts from people you follow." : "Posts from you and the people you follow appear here."}</p>
          <Link class="button" href="/feed/people">Find people to follow</Link>
        </Empty>
      )}
    </>
  );
}

export function HomePage(): JSX.Element {
  const shown = timeline.value;
  useEffect(() => void (timeline.peek() ? checkSoon() : reachable.value && loadTimeline()), [reachable.value]);
  useEffect(() => {
    const view = new AbortController(), path = location.pathname;
    scrollTo(0, scroll.top);
    addEventListener("scroll", () => {
      // Leaving the view scrolls too.
      if (location.pathname !== path) return;
      scroll.top = scrollY;
      savePosition();
    }, { signal: view.signal });
    return () => view.abort();
  }, []);

  const switcher = (
    <div class="segments" role="group" aria-label="Order">
      {(Object.keys(orders) as Order[]).map((value) => <button key={value} type="button" aria-pressed={order.value === value} onClick={() => setOrder(value)}>{orders[value]}</button>)}
    </div>
  );
  return (
    <Page title="Home" acts={switcher}>
      <div class="stack">
        {hasShop && !!shown?.ticker.length && <Ticker sales={shown.ticker} />}
        <Composer />
        {shown && <Entries shown={shown} />}
        {!shown && !problem.value && (reachable.value ? <p class="loading" role="status">Loading…</p> : <Empty>Posts are shown when the connection returns.</Empty>)}
        <Refusal why={problem.value} onAgain={() => void (shown?.olderCursor ? loadOlder() : loadTimeline())} />
      </div>
    </Page>
  );
}
