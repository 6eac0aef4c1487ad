// Reads {secret, headers, body} from each line, and says for each whether `standardwebhooks` takes it.
// node verify.mjs NODE_MODULES
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { Webhook, WebhookVerificationError } = createRequire(`${process.argv[2]}/`)("standardwebhooks");

for (const line of readFileSync(0, "utf8").split("\n").filter(Boolean)) {
  const { secret, headers, body } = JSON.parse(line);
  try {
    new Webhook(secret).verify(body, headers);
    console.log("taken");
  } catch (why) {
    if (!(why instanceof WebhookVerificationError)) throw why;
    console.log("refused");
  }
}
