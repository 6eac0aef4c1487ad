#include <bitvelocity/saga.hpp>

#include "protocols/schema/sagas/saga.hpp"

namespace bv {

call signal_saga(std::string_view name, std::string_view id, std::string signal, std::string payload) {
  return to<sagas::run::contract>(sagas::saga_id(name, id), sagas::run::receive{std::move(signal), std::move(payload)});
}

call cancel_saga(std::string_view name, std::string_view id, std::string reason) {
  return to<sagas::run::contract>(sagas::saga_id(name, id), sagas::run::cancel{std::move(reason)});
}

}  // namespace bv
