#include <bitvelocity/toolkit/letters.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/devices/contracts/monitor.hpp"
#include "actors/devices/sagas/devices_sagas.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"

namespace bv::devices {
namespace {

namespace letter = notifications::letter;

/// The limits of a notification's content.
constexpr std::size_t subject_length_max = 200, summary_length_max = 300, paragraph_length_max = 2000;

sagas::call raise_alert(const monitor::triggered& evt) {
  return sagas::to<alert::contract>(evt.alert, alert::raise{evt.cause, evt.notify, evt.at});
}

sagas::call resolve_alert(const monitor::recovered& evt) {
  return sagas::to<alert::contract>(evt.alert, alert::resolve{evt.at});
}

std::vector<sagas::call> dismiss_alert(const runtime::logged_event& logged, const alert::cleared& evt,
                                       const alert::state& current) {
  if (evt.by.empty()) return {};
  return {sagas::to<monitor::contract>(current.cause.device,
                                       monitor::dismiss{current.cause.rule, std::string(logged.entity.id()), evt.at})};
}

sagas::call count_shelf(const monitor::counted& evt) {
  return sagas::to<commerce::inventory::contract>(
      evt.sku, commerce::inventory::shelf_count{evt.sensor, evt.sequence, evt.units, evt.removed});
}

notifications::content content_of(const alert::raised& evt) {
  using notifications::block_kind;
  const auto& cause = evt.cause;
  const auto cut = [](const std::string& text, std::size_t length) {
    return std::string(common::beginning_of(text, length));
  };
  const auto block = [&](block_kind kind, const std::string& text) {
    return notifications::block{kind, cut(text, paragraph_length_max), {}, {}, {}};
  };
  const auto subject = "[" + std::string(to_string(cause.severity)) + "] " + cause.name + ": " + cause.device;
  return {"en",
          {},
          cut(subject, subject_length_max),
          cut(cause.detail, summary_length_max),
          {},
          {block(block_kind::title, cause.name), block(block_kind::paragraph, cause.device + ": " + cause.detail + "."),
           block(block_kind::paragraph, "The alert " + evt.alert + " was raised at " + to_rfc3339(evt.at) + "."),
           block(block_kind::small_print,
                 "You are getting this message because the alert rule " + cause.rule + " names you.")}};
}

/// A notification's ID is made of the alert's, so a repeated event finds it there.
std::vector<sagas::call> notify(const alert::raised& evt) {
  std::vector<sagas::call> calls;
  calls.reserve(evt.notify.size());
  for (const auto& [user, email] : evt.notify)
    calls.push_back(sagas::to<letter::contract>(
        to_hex(hash128("bv_alert/" + evt.alert + "/" + std::to_string(calls.size()))),
        letter::compose{user.empty() ? "operator" : user, email, notifications::topic::alerts, "bv_alert/" + evt.alert,
                        content_of(evt)}));
  return calls;
}

}  // namespace

std::vector<sagas::reaction> reactions() {
  using sagas::when;
  return {when<monitor::contract, monitor::triggered>("raise-alert", raise_alert),
          when<monitor::contract, monitor::recovered>("resolve-alert", resolve_alert).in_entity_order(),
          when<monitor::contract, monitor::counted>("count-shelf", count_shelf).in_entity_order(),
          when<alert::contract, alert::raised>("notify", notify),
          sagas::when_with_state<alert::contract, alert::cleared>("dismiss-alert", dismiss_alert)};
}

}  // namespace bv::devices
