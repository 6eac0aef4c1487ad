import type { ComponentChildren, JSX } from "preact";
import { kept } from "../../shared/offline";
import { loggedIn, loginAddress } from "../../shared/who";
import { Icon } from "../icon";
import { Heading } from "../page";
import "./social.css";

export const Welcome = ({ title, icon, children }: { title: string; icon: string; children: ComponentChildren }): JSX.Element => (
  <div class="card stack welcome-card">
    <span class="avatar large good"><Icon of={icon} /></span>
    <Heading title={title} />
    {children}
  </div>
);

/** For a visitor who cannot use the application. A page from the offline cache does not know who its visitor is. */
export function NoAccess({ name, icon }: { name: string; icon: string }): JSX.Element {
  if (kept) return <Welcome title="You are offline" icon={icon}><p class="muted">What you have written is saved, and is sent when the connection returns.</p></Welcome>;
  if (loggedIn) return <Welcome title={`You do not have permission to use ${name}`} icon={icon}><p class="muted">An admin can assign it.</p></Welcome>;
  return <Welcome title={`Log in to use ${name}`} icon={icon}><a class="button primary" href={loginAddress()}>Log in</a></Welcome>;
}
