// Notifications: the customer is notified of each answer, and the merchant of each escalation.

#include <bitvelocity/saga.hpp>
#include <bitvelocity/toolkit/letters.hpp>

#include "actors/shop/support/contracts/support_case.hpp"
#include "actors/shop/support/support.hpp"

namespace bv::support {
namespace {

namespace letter = notifications::letter;
using notifications::block_kind;

struct wording {
  const char* language;
  const char* title;
  const char* button;
  const char* footer;
};

constexpr wording english_answer{"en", "You have an answer from support", "View the conversation",
                                 "To reply, open the conversation. Replies to this e-mail do not reach it."};
constexpr wording german_answer{
    "de", "Sie haben eine Antwort vom Kundenservice", "Zur Unterhaltung",
    "Bitte antworten Sie in der Unterhaltung. Antworten auf diese E-Mail erreichen sie nicht."};
constexpr wording escalation{"en", "A support case was not answered in time", "Open the case",
                             "You are getting this message because the storefront settings name your address."};

/// `text` and the case's subject are encrypted here, so they can appear only in a block's personal texts.
letter::compose letter_about(const support_case::state& current, const wording& words, const std::string& text) {
  return {.topic = notifications::topic::support,
          .about = "bv_case/" + current.id,
          .content = {.language = words.language,
                      .subject = words.title,
                      .summary = words.button,
                      .link = "/support/" + current.id,
                      .blocks = {{block_kind::title, words.title},
                                 {.kind = block_kind::heading, .text = "{0}", .personal = {{current.subject}}},
                                 {.kind = block_kind::paragraph, .text = "{0}", .personal = {{text}}},
                                 {block_kind::button, words.button},
                                 {block_kind::small_print, words.footer}}}};
}

/// The letter's ID names its event, so a repeated reaction sends no second letter.
template <class Event>
call send(const happened<Event>& cause, letter::compose draft) {
  return to<letter::contract>("bv_case." + std::string(cause.id) + "." + std::to_string(cause.version),
                              std::move(draft));
}

std::optional<call> tell_customer(const happened<support_case::answered>& fact, const support_case::state& current) {
  if (current.email.empty()) return std::nullopt;
  const bool is_german = current.language == "de" || current.language.starts_with("de-");
  auto draft = letter_about(current, is_german ? german_answer : english_answer, fact.event.text);
  draft.recipient = current.customer;
  draft.email = current.email;
  draft.link_base = letter::link_base::storefront;
  return send(fact, std::move(draft));
}

call tell_merchant(const happened<support_case::escalated>& fact, const support_case::state& current) {
  auto draft = letter_about(current, escalation, "The case is now at the front of the queue.");
  draft.recipient = "(merchant)";
  draft.to_merchant = true;
  draft.link_base = letter::link_base::merchant_admin;
  return send(fact, std::move(draft));
}

}  // namespace

std::vector<reaction> letter_reactions() {
  return {react_to<support_case::contract, support_case::answered>("tell-customer", tell_customer),
          react_to<support_case::contract, support_case::escalated>("tell-merchant", tell_merchant)};
}

}  // namespace bv::support
