// A message is "+" or "-", the deadline in nanoseconds, a space and the entity.
#include "runtime/region/merge/turn_claims.hpp"

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "runtime/cluster/ephemeral_channel.hpp"

namespace bv::runtime::region {
namespace {

constexpr std::string_view claims_topic = "outbox-claims/1";

}  // namespace

turn_claims::turn_claims(ephemeral_channel& channel, const clock& time, const merge_executor& executor)
    : channel_(channel), time_(time) {
  const auto on_message = [this, post = executor.post](std::string_view /*topic*/, bytes_view message) {
    post([this, copy = bytes(message)] { receive(copy); });
  };
  subscription_ = channel_.subscribe(claims_topic, on_message).value_or(nullptr);
}

bool turn_claims::must_wait(const entity_key& entity, timestamp deadline) const {
  return std::any_of(expiries_.lower_bound({entity.text(), timestamp{}}),
                     expiries_.lower_bound({entity.text(), deadline}),
                     [now = time_.now()](const auto& claimed) { return now < claimed.second; });
}

void turn_claims::publish(char change, const entity_key& entity, timestamp deadline) {
  static_cast<void>(channel_.publish(claims_topic, change + std::to_string(deadline.ns) + " " + entity.text()));
}

void turn_claims::receive(std::string_view message) {
  const auto separator = message.find(' ');
  if (separator == std::string_view::npos || separator == 0) return;
  std::pair key{std::string(message.substr(separator + 1)), timestamp{}};
  std::from_chars(message.data() + 1, message.data() + separator, key.second.ns);
  const auto now = time_.now();
  std::erase_if(expiries_, [&](const auto& claimed) { return claimed.second <= now || claimed.first == key; });
  if (message.front() == '+') expiries_.emplace(std::move(key), now + claim_lifetime);
}

}  // namespace bv::runtime::region
