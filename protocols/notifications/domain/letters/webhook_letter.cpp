#include "protocols/notifications/domain/letters/webhook_letter.hpp"

#include "runtime/common/text.hpp"

namespace bv::notifications {
namespace {

namespace endpoint = webhooks::endpoint;

constexpr std::size_t host_shown_max = 100, loss_shown_max = 1000;

/// The rest of a URL may hold a token.
std::string host_of(std::string_view url) {
  url.remove_prefix(std::min(url.size(), url.find("//") + 2));
  return std::string(common::beginning_of(url.substr(0, url.find_first_of("/?#")), host_shown_max));
}

letter::compose about_endpoint(const auto& cause, const std::string& id, const std::string& maker,
                               const std::string& news, const std::string& why, const std::string& what_now) {
  const auto subject = "Your webhook to " + host_of(cause.url) + " " + news;
  const auto say = [](block_kind kind, std::string text) { return block{kind, std::move(text), {}, {}, {}}; };
  return {
      maker, cause.tell, topic::webhooks, "bv_webhook/" + id,
      content{"en",
              {},
              subject,
              why,
              {},
              {say(block_kind::title, subject), say(block_kind::paragraph, why), say(block_kind::paragraph, what_now),
               say(block_kind::small_print,
                   "You are getting this message because the endpoint " + id + " names your address.")}}};
}

}  // namespace

letter::compose webhook_letter(const endpoint::disabled& cause, const std::string& id, const std::string& maker) {
  return about_endpoint(
      cause, id, maker, "is disabled",
      cause.reason == "gone"      ? "The receiver responded with 410 Gone."
      : cause.reason == "failing" ? "Deliveries have been failing for too long."
                                  : "Its secret was erased with the user that created it.",
      "No events are sent until it is resumed. GET /api/webhooks/" + id + " shows the delivery progress.");
}

letter::compose webhook_letter(const endpoint::recovered& cause, const std::string& id, const std::string& maker) {
  return about_endpoint(cause, id, maker, "works again", "An event was delivered successfully.",
                        "GET /api/webhooks/" + id + " lists the events whose delivery was abandoned in the meantime.");
}

letter::compose webhook_letter(const endpoint::events_lost& cause, const std::string& id, const std::string& maker) {
  return about_endpoint(cause, id, maker, "has missed events",
                        "They were dropped from the log before they could be sent.",
                        std::string(common::beginning_of(cause.detail, loss_shown_max)));
}

}  // namespace bv::notifications
