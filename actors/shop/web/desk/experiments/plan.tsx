// The form that starts a run.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { AskOptions, Queries } from "../../../../../protocols/web/shared/client";
import { node } from "../../../../../protocols/web/shared/node";
import { Input, Select, Whole } from "../../../../../protocols/web/design/admin/fields";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";

export type Run = Queries["ListBvExperiments"]["answer"]["items"][number];
type Goal = Run["plan"]["goal"];

export const goals: Record<Goal, string> = { purchase: "Pays for an order", feedLike: "Likes a post", feedComment: "Comments on a post", reported: "Reported by your application" };

const features = { recommendations: "Recommendations", "feed-ranking": "Feed ranking", other: "A feature of your own" };
type Feature = keyof typeof features;

const presets: Record<Feature, { variants: string; goal: Goal; hint: string }> = {
  recommendations: { variants: "control, popular", goal: "purchase", hint: "“popular” shows only the most popular products." },
  "feed-ranking": { variants: "control, fresh", goal: "feedLike", hint: "“fresh” ranks new posts higher." },
  other: { variants: "control, new", goal: "reported", hint: "Two to four names." },
};

export function PlanFields(): JSX.Element {
  const [feature, setFeature] = useState<Feature>("recommendations"), preset = presets[feature];
  return (
    <>
      <Select label="Feature" name="feature" options={features} value={feature} onChoose={setFeature} />
      <div key={feature} class="stack">
        {feature === "other" && <Input label="Name" name="name" pattern="[a-z0-9\-]+" maxLength={64} required hint="Lower-case letters, digits and hyphens." />}
        <Input label="Variants" name="variants" value={preset.variants} pattern=" *[a-z0-9\-]+( *, *[a-z0-9\-]+){1,3} *" required hint={`The first is the control. ${preset.hint}`} />
        <Select label="Goal" name="goal" options={goals} value={preset.goal} />
      </div>
      <div class="fields">
        <Whole label="Participants" name="size" value={10_000} min={100} max={10_000_000} required hint="In all variants together. It cannot be changed later." />
        <Whole label="Hours to convert" name="hours" value={24} min={1} max={2160} required hint="After a participant first sees the feature." />
        <Whole label="Share of users, %" name="share" value={100} min={1} max={100} required hint="You can raise it later." />
      </div>
    </>
  );
}

export const startRun = (typed: Typed, how: AskOptions) =>
  node.ask(`bv_experiment/${typed.maybe("name") ?? typed.text("feature")}`, "start", {
    plan: {
      arms: typed.list("variants").map((variant) => ({ variant, weight: 1 })),
      goal: typed.text("goal") as Goal, size: typed.number("size"), windowSeconds: typed.number("hours") * 3600, sharePercent: typed.number("share"),
    },
  }, how);
