#include "protocols/stripe/intent_finder.hpp"

#include "protocols/access/crypto/json_members.hpp"
#include "protocols/stripe/amounts.hpp"

namespace bv::stripe {
namespace {

constexpr std::size_t remembered_max = 50'000;
/// Twice what Stripe says of its worst days.
constexpr std::chrono::hours search_trails_max{2};
constexpr int newest_pages_max = 3;

}  // namespace

result<intent_finder::finding> intent_finder::find(session& stripe, const payment_name& of) {
  const auto digest = of.digest();
  {
    const std::lock_guard lock(guard_);
    if (const auto known = known_.find(digest); known != known_.end()) return finding{known->second};
  }
  BV_ASSIGN(auto found, look_up(stripe, digest));
  if (found.id) remember(digest, *found.id);
  return found;
}

result<intent_finder::finding> intent_finder::look_up(session& stripe, const std::string& digest) {
  const auto wanted = "metadata['" + std::string(digest_field) + "']:'" + digest + "'";
  BV_ASSIGN(const auto hits, stripe.get("/v1/payment_intents/search", {{"query", wanted}}));
  if (const auto all = elements_of(hits); !all.empty()) return finding{access::text_in(*all.front(), "id")};

  finding found;
  const auto since = std::to_string(access::seconds_of(time_.now() - search_trails_max));
  BV_ASSIGN(const bool read_all,
            stripe.walk("/v1/payment_intents", {{"created[gte]", since}}, newest_pages_max, [&](const object& one) {
              const auto read = intent_of(one);
              if (read.made_for && read.made_for->digest() == digest) found.id = read.id;
              return !found.id;
            }));
  found.sure = found.id || read_all;
  return found;
}

result<std::string> intent_finder::make(session& stripe, const payment_name& of, const common::money& amount) {
  BV_ASSIGN(const auto units, to_stripe(amount));
  // Nothing of the card: who reverses the payment has to say the same, to the letter.
  auto form = of.metadata();
  form.insert(form.end(), {{"amount", std::to_string(units)},
                           {"currency", currency_of(amount)},
                           {"capture_method", "manual"},
                           {"payment_method_types[]", "card"}});
  BV_ASSIGN(const auto made, stripe.post("/v1/payment_intents", form, "intent-" + of.digest()));
  auto id = access::text_in(made, "id");
  remember(of.digest(), id);
  return id;
}

void intent_finder::remember(const std::string& digest, const std::string& id) {
  const std::lock_guard lock(guard_);
  if (known_.emplace(digest, id).second) by_age_.push_back(digest);
  if (by_age_.size() <= remembered_max) return;
  known_.erase(by_age_.front());
  by_age_.pop_front();
}

}  // namespace bv::stripe
