import type { JSX } from "preact";
import { tick } from "../../../../protocols/web/design/icon";
import { Loaded } from "../../../../protocols/web/design/states";
import { List } from "../../../../protocols/web/design/admin/lists";
import { count } from "../../../../protocols/web/shared/format";
import { node } from "../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../protocols/web/shared/use_answer";
import { sentence } from "../../../../protocols/web/shared/words";
import { Ago } from "../format";
import { pollMs, usePolling } from "../../../../protocols/web/shared/refresh";

export function Rejections({ device }: { device: string }): JSX.Element {
  const rejections = useAnswer((signal) => node.query("ListRejectedPoints", { device }, { signal }), [device]);
  usePolling(rejections, pollMs);
  return (
    <Loaded from={rejections}>
      {(page) => (
        <List label="Rejected points" heads={["Reason and latest message", "#Points", "Latest series", "Last rejected"]} of={page} icon={tick} none="No point of this device has been rejected.">
          {(reason) => (
            <tr key={reason.code}>
              <td class="roomy"><code>{reason.code}</code><p class="muted">{sentence(reason.message)}</p></td>
              <td class="number">{count(Number(reason.count))}</td>
              <td class="identifier">{reason.series}</td>
              <td>{reason.lastAt && <Ago at={reason.lastAt} />}</td>
            </tr>
          )}
        </List>
      )}
    </Loaded>
  );
}
