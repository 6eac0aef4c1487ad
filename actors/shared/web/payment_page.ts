import { start } from "../../../protocols/web/shared/who";

/** Cards are entered on the provider's page. The mock and a SOAP gateway have none. */
export const hasPaymentPage = start.paymentProvider === "stripe";
