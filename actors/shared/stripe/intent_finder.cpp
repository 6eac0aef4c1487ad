#include "actors/shared/stripe/intent_finder.hpp"

#include <bitvelocity/adapter/documents.hpp>

#include "actors/shared/stripe/amounts.hpp"

namespace bv::stripe {
namespace {

constexpr std::size_t remembered_max = 50'000;
/// Twice what Stripe says of its worst days.
constexpr std::chrono::hours search_trails_max{2};

result<std::optional<std::string>> search_by_digest(session& stripe, const std::string& digest) {
  const auto wanted = "metadata['" + std::string(digest_field) + "']:'" + digest + "'";
  BV_ASSIGN(const auto hits, stripe.get("/v1/payment_intents/search", {{"query", wanted}}));
  const auto all = elements_of(hits);
  if (all.empty()) return std::nullopt;
  return access::text_in(*all.front(), "id");
}

}  // namespace

result<intent_finder::finding> intent_finder::find(session& stripe, const payment_name& name, strategy lookup) {
  const auto digest = name.digest();
  if (const auto known = recall(digest)) return finding{known};
  finding found;
  if (lookup.is_recent) {
    BV_ASSIGN(found, find_in_newest(stripe, digest, lookup.pages_max));
  }
  if (!found.id) {
    BV_ASSIGN(found.id, search_by_digest(stripe, digest));
  }
  if (!found.id && !lookup.is_recent) {
    BV_ASSIGN(found, find_in_newest(stripe, digest, lookup.pages_max));
  }
  if (!found.id) return found;
  remember(digest, *found.id);
  return finding{found.id};
}

result<intent_finder::finding> intent_finder::find_in_newest(session& stripe, const std::string& digest,
                                                             int pages_max) {
  finding found;
  const auto visit = [&](const object& listed) {
    const auto read = intent_of(listed);
    if (!read.made_for) return true;
    const auto its_digest = read.made_for->digest();
    if (read.at == intent::stage::held) remember(its_digest, read.id);  // it will be captured soon
    if (its_digest == digest) found.id = read.id;
    return !found.id;
  };
  const auto since = std::to_string(access::seconds_of(time_.now() - search_trails_max));
  BV_ASSIGN(const bool read_all, stripe.walk("/v1/payment_intents", {{"created[gte]", since}}, pages_max, visit));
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
  const auto key = "intent-" + of.digest();
  auto made = stripe.post("/v1/payment_intents", form, key);
  if (!made && made.error().code == "provider_failure_stored") {
    BV_ASSIGN(const auto found, find(stripe, of, {.is_recent = true}));
    if (found.id) return *found.id;
    if (found.sure) made = stripe.create("/v1/payment_intents", form, key);
  }
  if (!made) return failure(made.error());
  auto id = access::text_in(*made, "id");
  remember(of.digest(), id);
  return id;
}

std::optional<std::string> intent_finder::recall(const std::string& key) {
  const std::lock_guard lock(guard_);
  const auto known = known_.find(key);
  return known == known_.end() ? std::nullopt : std::optional(known->second);
}

void intent_finder::remember(const std::string& key, const std::string& id) {
  const std::lock_guard lock(guard_);
  if (known_.insert_or_assign(key, id).second) by_age_.push_back(key);
  if (by_age_.size() <= remembered_max) return;
  known_.erase(by_age_.front());
  by_age_.pop_front();
}

}  // namespace bv::stripe
