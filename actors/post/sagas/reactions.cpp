// What is worth a letter, and what follows from one.
#include "actors/post/letters/order_letter.hpp"
#include "actors/post/letters/webhook_letter.hpp"
#include "actors/post/post.hpp"
#include "base/signature.hpp"
#include "protocols/schema/post/recipient.hpp"

namespace bv::post {
namespace {

namespace order = commerce::order;
namespace endpoint = webhooks::endpoint;
using calls = std::vector<sagas::call>;

/// The letter's id is made of the event's place in the log: if that comes again, however late, the letter is there.
sagas::call letter_for(const runtime::logged_event& cause, letter::compose draft) {
  return sagas::to<letter::contract>(to_hex(hash128(cause.entity.text() + "/" + std::to_string(cause.version))),
                                     std::move(draft));
}

/// A reaction whose function gets the event as it is logged, as a fact, and the aggregate's state.
template <class Contract, class Fact>
sagas::reaction letters_when(calls (*write)(const runtime::logged_event&, const Fact&,
                                            const typename Contract::state_type&)) {
  return {"write-letter", Contract::reflection().name(), schema::ordinal_of<typename Contract::event_type, Fact>(),
          true, [write](const runtime::logged_event& logged, bytes_view state) -> result<calls> {
            typename Contract::event_type happened;
            BV_TRY(Contract::decode(logged.payload, happened));
            typename Contract::state_type now;
            BV_TRY(Contract::decode(state, now));
            return write(logged, std::get<Fact>(happened), now);
          }};
}

calls to_customer(const runtime::logged_event& logged, const order::customer_due& fact, const order::state& now) {
  return {letter_for(logged, order_letter(fact, now))};
}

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

std::vector<sagas::reaction> reactions() {
  return {letters_when<order::contract>(to_customer),
          letters_when<endpoint::contract>(to_maker<endpoint::disabled>),
          letters_when<endpoint::contract>(to_maker<endpoint::recovered>),
          letters_when<endpoint::contract>(to_maker<endpoint::events_lost>),
          sagas::when<letter::contract, letter::written>("tell-live", tell_live),
          sagas::when<letter::contract, letter::device_gone>("forget-device", forget_device)};
}

}  // namespace bv::post
