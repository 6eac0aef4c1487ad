import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Field } from "../../../../protocols/web/design/field";
import { Page } from "../../../../protocols/web/design/page";
import { Loaded } from "../../../../protocols/web/design/states";
import { CommandForm } from "../../../../protocols/web/design/admin/command";
import type { Aggregates } from "../../../../protocols/web/shared/client";
import { node } from "../../../../protocols/web/shared/node";
import type { Answer } from "../../../../protocols/web/shared/use_answer";
import { forgetTimeline } from "../home/timeline";
import { myEntity } from "../types";

export type Settings = Aggregates["bv_feed_user"]["state"];

function saved(settings: Answer<Settings>): void {
  forgetTimeline();
  settings.again();
}

export const ProfileForm = ({ settings, verb }: { settings: Answer<Settings>; verb: string }): JSX.Element => (
  <CommandForm verb={verb} says="Your profile is saved." onDone={() => saved(settings)}
    send={(form, options) => node.ask(myEntity, "setProfile", { name: form.text("name"), bio: form.text("bio") }, options)}>
    <Field label="Name" hint="Everyone who uses the feed can see your profile and posts.">
      <input name="name" dir="auto" defaultValue={settings.value?.name ?? ""} required autocomplete="off" />
    </Field>
    <Field label="About you" hint="Optional."><textarea name="bio" dir="auto" rows={3} defaultValue={settings.value?.bio ?? ""} /></Field>
  </CommandForm>
);

const wordsIn = (lines: string): { text: string }[] => lines.split("\n").map((line) => ({ text: line.trim() })).filter(({ text }) => text);

export const SettingsPage = ({ settings }: { settings: Answer<Settings> }): JSX.Element => (
  <Page title="Settings">
    <Loaded from={settings}>
      {({ mutedWords }) => (
        <>
          <section class="card stack"><h2>Profile</h2><ProfileForm settings={settings} verb="Save profile" /></section>
          <section class="card stack">
            <h2>Filters</h2>
            <CommandForm verb="Save words" says="Your muted words are saved." onDone={() => saved(settings)}
              send={(form, options) => node.ask(myEntity, "muteWords", { words: wordsIn(form.text("words")) }, options)}>
              <Field label="Muted words" hint="One word or phrase per line. Posts and comments that contain one are hidden.">
                <textarea name="words" dir="auto" rows={4} defaultValue={mutedWords.map(({ text }) => text).join("\n")} />
              </Field>
            </CommandForm>
            <p class="row"><Link href="/feed/people?list=muted">Muted people</Link><Link href="/feed/people?list=blocked">Blocked people</Link></p>
          </section>
        </>
      )}
    </Loaded>
  </Page>
);
