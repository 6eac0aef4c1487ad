#include "protocols/access/store/joined_guests.hpp"

#include "protocols/access/config/settings.hpp"
#include "protocols/identity/contracts/person.hpp"

namespace bv::access {

void find_joined_guests(runtime::gateway& entities, const edge::caller& who,
                        std::function<void(result<std::vector<std::string>>)> done) {
  using contract = identity::person::contract;
  const auto account = entity_key::make(who.tenant(), contract::reflection().name(), who.principal());
  if (!account || !who.principal().starts_with(person_prefix)) return done(std::vector<std::string>{});
  entities.view({.entity = *account}, [done = std::move(done)](const result<runtime::entity_view>& view) {
    if (!view) return done(failure(view.error()));
    contract::state_type user;
    done(contract::decode(view->state, user).map([&] { return user.guests; }));
  });
}

}  // namespace bv::access
