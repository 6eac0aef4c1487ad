import type { Aggregates, CommonCode, Queries } from "../../../../../protocols/web/shared/client";

type RejectionsOf<Of, Name extends keyof Of> = Of[Name] extends { rejections: infer Code } ? Code : never;

/** Of all that the shop asks: a contract that gets another rejection does not type-check until that is here. */
type Code =
  | RejectionsOf<Aggregates["cart"]["commands"], "addItem" | "setQuantity" | "removeItem" | "askQuote" | "checkout">
  | RejectionsOf<Aggregates["order"]["commands"], "requestCancellation" | "cancelLines" | "askReturn">
  | RejectionsOf<Aggregates["sale"]["commands"], "claim">
  | RejectionsOf<Aggregates["bv_support_requester"]["commands"], "openCase">
  | RejectionsOf<Aggregates["bv_case"]["commands"], "write" | "close" | "reopen">
  | RejectionsOf<Queries, "SearchCatalogue" | "GetArticle" | "MyOrders" | "MyInvoice">
  | CommonCode | "not_yours" | "scope_missing" | "policy_forbids" | "rate_limited" | "overloaded";

const forbidden = "Das ist Ihnen nicht erlaubt.", logIn = "Bitte melden Sie sich an.", changed = "Inzwischen hat sich etwas geändert. Bitte versuchen Sie es noch einmal.";

export const refusals: Record<Code, string> = {
  product_unknown: "Dieses Produkt wird nicht mehr verkauft.",
  product_unavailable: "So viele haben wir nicht auf Lager.",
  payment_method_unavailable: "Diese Zahlungsart bieten wir nicht an.",
  item_limit: "So viele können Sie von einem Produkt nicht bestellen.",
  above_max: "So viele können Sie von einem Produkt nicht bestellen.",
  item_not_in_cart: "Das liegt nicht mehr in Ihrem Warenkorb.",
  cart_full: "Ihr Warenkorb ist voll.",
  cart_empty: "Ihr Warenkorb ist leer.",
  cart_checking_out: "Ihr Warenkorb wird gerade bestellt.",
  currency_mixed: "Eine Bestellung kann nur eine Währung haben.",
  claim_needed: "Ein Produkt in Ihrem Warenkorb ist ein Blitzangebot. Bitte sichern Sie es sich zuerst auf seiner Seite.",
  order_above_maximum: "Das übersteigt den höchsten Bestellwert.",
  order_below_minimum: "Der Mindestbestellwert ist noch nicht erreicht.",
  order_too_many_lines: "Die Bestellung hat zu viele Positionen.",
  order_exists: "Diese Bestellung gibt es schon.",
  price_changed: "Der Gesamtbetrag hat sich geändert. Bitte prüfen Sie ihn, bevor Sie bestellen.",
  price_out_of_range: "Zu diesem Preis können wir nicht verkaufen.",
  address_missing: "Bitte geben Sie eine Lieferadresse an.",
  address_invalid: "Bitte prüfen Sie die Adresse.",
  not_shipped_there: "An diese Adresse können wir die Bestellung nicht liefern.",
  coupon_unknown: "Diesen Code kennen wir nicht, oder er gilt gerade nicht.",
  coupon_unfit: "Dieser Code gilt nicht für Ihren Warenkorb.",
  coupon_used_up: "Dieser Code ist aufgebraucht.",
  coupons_clash: "Diese Codes lassen sich nicht kombinieren.",
  nothing_to_pay: "Mit diesen Rabatten bliebe nichts zu bezahlen.",

  order_unknown: "Diese Bestellung gibt es nicht.",
  order_not_yours: "Das ist nicht Ihre Bestellung.",
  order_transition: "Die Bestellung ist schon weiter; das geht nicht mehr.",
  order_request_pending: "Eine Stornierung oder Erstattung wird gerade bearbeitet.",
  order_disputed: "Die Zahlung dieser Bestellung wird gerade geklärt.",
  units_unknown: "Diese Artikel gehören nicht mehr zur Bestellung.",
  discount_lost: "Ohne diese Artikel entfällt ein Rabatt, und der Rest wäre teurer als bezahlt. Bitte stornieren Sie die ganze Bestellung oder wenden Sie sich an uns.",
  too_many_parts: "Zu dieser Bestellung sind keine weiteren Rücksendungen möglich.",
  return_conflict: "Diese Rücksendung gibt es schon.",
  return_too_late: "Die Rückgabefrist ist abgelaufen.",
  exchange_unequal: "Umtauschen lässt sich nur gegen Ware zum selben Preis.",
  invoice_unknown: "Der Beleg ist noch nicht fertig.",

  sale_unknown: "Dieses Angebot gibt es nicht.",
  sale_not_begun: "Das Angebot hat noch nicht begonnen.",
  sale_over: "Das Angebot ist vorbei.",
  sold_out: "Es sind nicht mehr genug da. In ein paar Minuten werden vielleicht wieder welche frei.",
  customer_limit: "Mehr gibt es pro Person nicht.",

  too_many_cases: "Sie haben heute schon viele Anfragen gestellt. Bitte schreiben Sie in einer bestehenden weiter.",
  case_unknown: "Diese Anfrage gibt es nicht.",
  case_not_yours: "Das ist nicht Ihre Anfrage.",
  case_closed: "Die Anfrage ist geschlossen. Bitte öffnen Sie sie wieder.",
  case_full: "Diese Anfrage ist zu lang geworden. Bitte stellen Sie eine neue.",

  cursor_invalid: "Diese Seite der Liste gibt es nicht.",
  filter_invalid: "Diesen Filter gibt es nicht.",
  node_unreachable: "Es besteht keine Verbindung.",
  bad_answer: "Der Shop hat nicht richtig geantwortet.",
  not_found: "Das gibt es hier nicht.",
  not_yours: "Das gehört jemand anderem.",
  rate_limited: "Das war zu viel auf einmal. Bitte warten Sie einen Moment.",
  overloaded: "Gerade ist viel los. Bitte warten Sie einen Moment.",
  version_mismatch: changed, command_id_reused: changed, id_taken: changed,
  forbidden, scope_missing: forbidden, policy_forbids: forbidden,
  user_required: logIn, login_required: logIn, bad_token: logIn, token_expired: logIn,
};
