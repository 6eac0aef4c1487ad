import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../../../../protocols/web/design/dialog";
import { Field } from "../../../../protocols/web/design/field";
import { Badge } from "../../../../protocols/web/design/states";
import { CommandForm, mistake } from "../../../../protocols/web/design/admin/command";
import { List } from "../../../../protocols/web/design/admin/lists";
import type { Typed } from "../../../../protocols/web/design/admin/typed";
import type { AskOptions, Device } from "../../../../protocols/web/shared/client";
import { moment } from "../../../../protocols/web/shared/format";
import { node } from "../../../../protocols/web/shared/node";
import type { Outcome } from "../../../../protocols/web/shared/use_answer";
import { chip } from "../icons";
import { can } from "../permissions";
import { hasInexactNumber, isObject, mergePatch, parseExactly, parseSection, propertiesOf } from "./twin_json";

/** `before` is the section that the edit began with, so that somebody else's change is not overwritten. */
async function desire(id: string, before: Device.TwinSection, typed: Typed, how: AskOptions): Promise<Outcome<unknown>> {
  let after: unknown;
  try {
    after = parseExactly(typed.text("desired") || "{}");
  } catch (fault) {
    return mistake(`this is not valid JSON: ${(fault as Error).message}`);
  }
  if (!isObject(after)) return mistake('the desired state must be an object, such as {"interval": 60}');
  const patch = mergePatch(parseSection(before.json), after);
  if (hasInexactNumber(patch)) return mistake("the browser would round a number above 2^53; write it as a string");
  const outcome = await node.ask(`bv_device/${id}`, "desire", { patch: JSON.stringify(patch), ifVersion: before.version }, how);
  return !outcome.ok && outcome.code === "twin_version_mismatch" ? mistake("somebody else has changed the desired state; close this dialog and edit it again") : outcome;
}

function EditButton({ id, desired, onDone }: { id: string; desired: Device.TwinSection; onDone: () => void }): JSX.Element {
  const [edited, edit] = useState<Device.TwinSection>();
  return (
    <>
      <button type="button" class="primary" onClick={() => edit(desired)}>Edit desired state</button>
      {edited && (
        <Dialog title="Edit the desired state" onClose={() => edit(undefined)}>
          <CommandForm verb="Save" says="The desired state is saved." send={(typed, how) => desire(id, edited, typed, how)} onDone={() => { edit(undefined); onDone(); }}>
            <Field label="Desired state" hint="A JSON object. A device that is offline gets the changes when it reconnects.">
              <textarea class="json" name="desired" rows={10} defaultValue={JSON.stringify(parseSection(edited.json), null, 2)} spellcheck={false} autocapitalize="off" autofocus />
            </Field>
          </CommandForm>
        </Dialog>
      )}
    </>
  );
}

const versionOf = ({ version, changedAt }: Device.TwinSection): string => `version ${version}${changedAt ? `, changed ${moment(changedAt)}` : ""}`;

const Value = ({ caption, json }: { caption: string; json: string | undefined }): JSX.Element => (
  <td class="twin-value" data-caption={caption}>{json !== undefined && <code>{json}</code>}</td>
);

export function Twin({ id, device, onChange }: { id: string; device: Device.State; onChange: () => void }): JSX.Element {
  const items = propertiesOf(parseSection(device.reported.json), parseSection(device.desired.json), parseSection(device.delta));
  return (
    <>
      <div class="row apart">
        <dl class="facts small"><dt>Reported</dt><dd>{versionOf(device.reported)}</dd><dt>Desired</dt><dd>{versionOf(device.desired)}</dd></dl>
        {can.desire && <EditButton id={id} desired={device.desired} onDone={onChange} />}
      </div>
      <List label="Twin properties" heads={["Property", "Reported", "Desired", "Status"]} of={{ items }} icon={chip} none="The device has reported no state, and none is desired.">
        {({ path, reported, desired, pending }) => (
          <tr key={JSON.stringify(path)}>
            <th scope="row" class="roomy">{path.join(".") || '""'}</th>
            <Value caption="Reported " json={reported} />
            <Value caption="Desired " json={desired} />
            <td>{pending ? <Badge tone="warn">Pending</Badge> : desired !== undefined && <Badge tone="good">Applied</Badge>}</td>
          </tr>
        )}
      </List>
    </>
  );
}
