#include "actors/shared/stripe/hosted_page.hpp"

#include <bitvelocity/adapter/credentials.hpp>
#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/shared/processor/calls.hpp"
#include "actors/shared/stripe/amounts.hpp"
#include "base/schema/sagas/saga.hpp"

namespace bv::stripe {
namespace {

constexpr std::size_t page_url_size_max = 2048;
/// Of 100 objects each. Only a node that does not remember the payment reads these lists.
constexpr int hosted_list_pages_max = 50;

std::string page_key(const errand& task) { return "page-" + task.name.digest(); }

std::string page_path(const std::string& page_id) { return path_of("checkout/sessions", page_id); }

bool has_expiry(const errand& task) { return task.asked.page_expires_at != timestamp{}; }

tl::unexpected<error> page_declined(const std::string& cause) {
  return failure(error_kind::conflict, "payment_declined", "the processor declined: " + cause);
}

/// The same for every attempt and for the reversal, as the idempotency key requires.
fields page_form(const errand& task, std::int64_t units) {
  const bool is_top_up = task.asked.purpose == processor::purpose::top_up;
  auto url = task.return_origin + (is_top_up ? "/wallet/payments/" : "/shop/orders/");
  append_percent_encoded(url, task.name.id);
  fields form{{"mode", "payment"},
              {"payment_method_types[]", "card"},
              {"client_reference_id", task.name.id},
              {"expires_at", std::to_string(access::seconds_of(task.asked.page_expires_at))},
              {"success_url", url + "?thanks"},
              {"cancel_url", url},
              {"line_items[0][quantity]", "1"},
              {"line_items[0][price_data][currency]", currency_of(task.asked.amount)},
              {"line_items[0][price_data][unit_amount]", std::to_string(units)},
              {"line_items[0][price_data][product_data][name]", is_top_up ? "Wallet top-up" : "Order"},
              {"payment_intent_data[capture_method]", "manual"}};
  for (const auto& [field, value] : task.name.metadata()) {
    form.emplace_back(field, value);
    form.emplace_back("payment_intent_data[metadata]" + field.substr(field.find('[')), value);
  }
  return form;
}

/// Returns the first response again for 24 hours, so the session's `status` may be out of date.
result<object> create_page(const errand& task, bool passes_stored_failures) {
  if (task.return_origin.empty())
    return failure(error_kind::conflict, "provider_refused", "the shop has no public URL: set [stripe] return_url");
  BV_ASSIGN(const auto units, to_stripe(task.asked.amount));
  const std::string path = "/v1/checkout/sessions";
  const auto form = page_form(task, units);
  // A page that a failed request created is harmless, because nobody learns its URL.
  BV_ASSIGN(auto page, passes_stored_failures ? task.stripe.create(path, form, page_key(task))
                                              : task.stripe.post(path, form, page_key(task)));
  task.intents.remember(page_key(task), access::text_in(page, "id"));
  return page;
}

std::optional<std::string> known_page_id(const errand& task) {
  return task.asked.page_id.empty() ? task.intents.recall(page_key(task)) : task.asked.page_id;
}

result<object> read_page(const errand& task, const std::string& page_id) {
  return task.stripe.get(page_path(page_id), {{"expand[]", "payment_intent"}});
}

std::optional<intent> intent_in_page(const errand& task, const object& page) {
  const auto* const expanded = access::object_in(page, "payment_intent");
  if (!expanded) return std::nullopt;
  auto found = intent_of(*expanded);
  task.intents.remember(task.name.digest(), found.id);
  return found;
}

result<std::vector<std::string>> find_open_pages(const errand& task) {
  std::vector<std::string> page_ids;
  const auto visit = [&, digest = task.name.digest()](const object& page) {
    const auto name = intent_of(page).made_for;
    if (name && name->digest() == digest) page_ids.push_back(access::text_in(page, "id"));
    return true;
  };
  BV_ASSIGN(const bool read_all,
            task.stripe.walk("/v1/checkout/sessions", {{"status", "open"}}, hosted_list_pages_max, visit));
  if (!page_ids.empty() || read_all) return page_ids;
  return failure(error_kind::unavailable, "payment_not_found",
                 "Stripe has too many open pages to find " + task.name.id);
}

/// Returns the page's PaymentIntent, if it has one.
result<std::optional<std::string>> expire_page(const errand& task, const std::string& page_id) {
  auto page = task.stripe.post(page_path(page_id) + "/expire", {{"expand[]", "payment_intent"}});
  if (!page && is_refusal(page.error())) page = read_page(task, page_id);
  if (!page) return failure(page.error());
  const auto paid = intent_in_page(task, *page);
  const auto status = access::text_in(*page, "status");
  const bool is_settled = status == "complete" && paid && paid->at != intent::stage::unconfirmed;
  if (status != "expired" && !is_settled)
    return failure(error_kind::unavailable, "payment_changed", page_id + " is being paid right now");
  if (!paid) return std::nullopt;
  return paid->id;
}

result<std::optional<std::string>> find_hosted_intent(const errand& task) {
  BV_ASSIGN(const auto found, task.intents.find(task.stripe, task.name, {.pages_max = hosted_list_pages_max}));
  if (found.sure) return found.id;
  return failure(error_kind::unavailable, "payment_not_found", "Stripe shows no payment " + task.name.id + " yet");
}

}  // namespace

std::string return_origin(const config::values& chosen, const std::string& tenant) {
  auto logins = chosen.of<access::settings>();
  if (const auto& configured = chosen.of<settings>().return_url; !configured.empty()) logins.url = configured;
  if (!logins.url.empty()) return access::tenant_url(logins, tenant);
  auto listen = chosen.of<http::settings>().listen;
  if (listen.host == "0.0.0.0" || listen.host == "::") listen.host = "localhost";
  return listen.port == 0 ? "" : "http://" + to_text(listen);
}

result<processor::acknowledgement> open_page(const errand& task) {
  const auto page = create_page(task, true);
  if (!page) return is_refusal(page.error()) ? page_declined(page.error().message) : failure(page.error());
  processor::acknowledgement opened;
  opened.page_id = access::text_in(*page, "id");
  opened.redirect_url = access::text_in(*page, "url");
  // Browsers are sent there, so it must be a web address. Plain HTTP is for a test double on this machine.
  const auto& url = opened.redirect_url;
  if (url.size() > page_url_size_max || !http_client::parse_trusted_url(url.substr(0, url.find('#'))))
    return failure(error_kind::unavailable, "provider_unreadable", "the Checkout Session has no usable URL");
  return opened;
}

result<processor::acknowledgement> check_page(const errand& task) {
  const auto page_id = known_page_id(task);
  if (!page_id) return failure(error_kind::conflict, "payment_not_found", "the instruction names no page");
  BV_ASSIGN(const auto page, read_page(task, *page_id));
  const auto status = access::text_in(page, "status");
  const auto paid = intent_in_page(task, page);
  if (status == "expired")
    return failure(error_kind::conflict, "payment_abandoned", "the payment page expired before the customer paid");
  if (status != "complete" || !paid || paid->at == intent::stage::unconfirmed)
    return runtime::retryable(
        failure(error_kind::conflict, std::string(processor::page_pending), "the customer has not paid yet"));
  if (paid->at == intent::stage::canceled) return page_declined(paid->id + " was cancelled at Stripe");
  processor::acknowledgement held;
  held.authorization_code = paid->id;
  return held;
}

result<std::optional<std::string>> close_page(const errand& task) {
  if (const auto page_id = known_page_id(task)) return expire_page(task, *page_id);
  if (!has_expiry(task)) return find_hosted_intent(task);  // the checkout has ended, and has closed its page
  // Creating the page first keeps a delayed request from opening it.
  const auto page = create_page(task, false);
  if (page) return expire_page(task, access::text_in(*page, "id"));
  // Stripe may have forgotten the key or stored a 500 under it, or the return URL may have changed.
  if (!is_refusal(page.error()) && page.error().context != "api_error") return failure(page.error());
  BV_ASSIGN(const auto open_pages, find_open_pages(task));
  for (const auto& page_id : open_pages) BV_TRY(expire_page(task, page_id));
  return find_hosted_intent(task);
}

std::optional<runtime::command_request> page_signal_for(std::string_view event_body, const std::string& shop) {
  const auto event = access::parse_object(event_body);
  if (!event || !access::text_in(*event, "type").starts_with("checkout.session.")) return std::nullopt;
  const auto* const data = access::object_in(*event, "data");
  const auto* const page = data ? access::object_in(*data, "object") : nullptr;
  const auto name = page ? intent_of(*page).made_for : std::nullopt;
  if (!name || name->shop != shop) return std::nullopt;
  using processor::purpose;
  const auto paid_for = name->is_top_up() ? purpose::top_up : purpose::order;
  const auto saga = entity_key::make(name->tenant, "saga", processor::page_saga_id(paid_for, name->id));
  if (!saga) return std::nullopt;

  runtime::command_request request;
  request.entity = *saga;
  request.command = sagas::run::contract::encode(sagas::run::receive{std::string(processor::page_signal), ""});
  request.from.source = runtime::origin::node;
  return request;
}

}  // namespace bv::stripe
