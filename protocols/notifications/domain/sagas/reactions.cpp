// What is worth a letter, and what follows from one.
#include "base/signature.hpp"
#include "protocols/notifications/domain/contracts/recipient.hpp"
#include "protocols/notifications/domain/letters/webhook_letter.hpp"
#include "protocols/notifications/domain/notifications.hpp"

namespace bv::notifications {
namespace {

namespace endpoint = webhooks::endpoint;
using calls = std::vector<sagas::call>;

template <class Fact>
calls to_maker(const runtime::logged_event& logged, const Fact& fact, const endpoint::state& now) {
  if (fact.tell.empty() || now.removed) return {};
  const std::string maker(now.maker.empty() ? "operator" : signature::of(now.maker).principal);
  return {letter_for(logged, webhook_letter(fact, std::string(logged.entity.id()), maker))};
}

calls tell_live(const letter::written& fact) {
  if (!entity_key::make(entity_key::default_tenant, recipient::contract::reflection().name(), fact.recipient))
    return {};
  return {sagas::to<recipient::contract>(fact.recipient,
                                         recipient::tell{fact.id, fact.topic, fact.about, fact.content.subject})};
}

sagas::call forget_device(const letter::device_gone& fact) {
  return sagas::to<recipient::contract>(fact.recipient, recipient::unsubscribe{fact.device});
}

}  // namespace

sagas::call letter_for(const runtime::logged_event& cause, letter::compose draft) {
  return sagas::to<letter::contract>(to_hex(hash128(cause.entity.text() + "/" + std::to_string(cause.version))),
                                     std::move(draft));
}

std::vector<sagas::reaction> reactions() {
  using sagas::when_with_state;
  const std::string writing = "write-letter";
  return {when_with_state<endpoint::contract, endpoint::disabled>(writing, to_maker<endpoint::disabled>),
          when_with_state<endpoint::contract, endpoint::recovered>(writing, to_maker<endpoint::recovered>),
          when_with_state<endpoint::contract, endpoint::events_lost>(writing, to_maker<endpoint::events_lost>),
          sagas::when<letter::contract, letter::written>("tell-live", tell_live),
          sagas::when<letter::contract, letter::device_gone>("forget-device", forget_device)};
}

}  // namespace bv::notifications
