#include "protocols/cluster/certificate_watch.hpp"

#include <algorithm>

#include "protocols/cluster/connection.hpp"

namespace bv::cluster {

void certificate_watch::look(instant now, milliseconds at_least) {
  if (!world_.proofs) return;
  const auto refreshed = world_.proofs->refresh(now, at_least);
  if (!refreshed) {
    world_.log.say(runtime::note_level::error, "cannot load the new certificates: " + describe(refreshed.error()));
  } else if (*refreshed) {
    world_.log.say(runtime::note_level::info,
                   "a new certificate was loaded; it expires at " + to_rfc3339(world_.proofs->own().not_after));
    std::ranges::for_each(world_.connections, &connection::mark_outdated);
    warned_ = {};
  }
}

void certificate_watch::warn(instant now) {
  if (!world_.proofs || (warned_ != instant{} && now - warned_ < warned_every)) return;
  const timestamp today{std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
  const auto ends = world_.proofs->own().not_after;
  if (ends - today > warned_before) return;
  warned_ = now;
  world_.log.say(runtime::note_level::warning,
                 "certificate_expires_soon: this node's certificate expires at " + to_rfc3339(ends));
}

void certificate_watch::tick(instant now) {
  look(now, world_.options.certificates_checked_every);
  warn(now);
  // The next one only when this one has had its time: never without several links at once.
  if (now - remade_ < world_.options.linger_timeout) return;
  if (std::ranges::any_of(world_.connections, &connection::drain_if_outdated)) remade_ = now;
}

}  // namespace bv::cluster
