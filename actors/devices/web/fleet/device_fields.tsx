import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Field } from "../../../../protocols/web/design/field";
import { Input } from "../../../../protocols/web/design/admin/fields";
import type { Typed } from "../../../../protocols/web/design/admin/typed";
import { groupOptions, useGroups } from "./groups";

interface Description {
  name: string;
  group: string;
  tags: string[];
}

export function DeviceFields({ of }: { of: Partial<Description> }): JSX.Element {
  const groups = useGroups(), [group, setGroup] = useState(of.group ?? "");
  return (
    <>
      <Input label="Name" name="name" value={of.name} maxLength={100} />
      <Field label="Group" hint="A group’s alert rules apply to all its devices.">
        <select name="group" value={group} onChange={(event) => setGroup(event.currentTarget.value)}>
          <option value="">No group</option>
          {groupOptions(groups.value, of.group).map(([id, name]) => <option key={id} value={id}>{name}</option>)}
        </select>
      </Field>
      <Input label="Tags" name="tags" value={of.tags?.join(", ")} hint="Separated by commas. The search finds them." />
    </>
  );
}

export const typedDevice = (typed: Typed): Description => ({ name: typed.text("name"), group: typed.text("group"), tags: typed.list("tags") });
