#include "protocols/rpc/local/client_gateway.hpp"

#include "base/assert.hpp"
#include "base/hash.hpp"
#include "protocols/edge/principal.hpp"

namespace bv::rpc {
namespace {

/// With the principal before it, an id still fits what the runtime remembers.
constexpr std::size_t command_id_kept_size_max = 120;

std::string own_id(std::string_view principal, std::string_view id) {
  if (id.empty()) return {};
  if (id.starts_with(runtime::own_id_prefix))
    return edge::own_command_id(principal, id.substr(runtime::own_id_prefix.size()));
  const bool fits = id.size() <= command_id_kept_size_max;
  return std::string(fits ? "rpc/" : "rpc#/")
      .append(principal)
      .append("/")
      .append(fits ? std::string(id) : to_hex(hash128(id)));
}

class client_gateway final : public runtime::gateway {
 public:
  client_gateway(runtime::gateway& entities, std::string principal)
      : entities_(entities), principal_(std::move(principal)) {
    BV_ASSERT(!principal_.empty(), "a client is somebody");
  }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (request.from.principal.empty()) request.from.principal = principal_;
    request.command_id = own_id(request.from.principal, request.command_id);
    request.voids = own_id(request.from.principal, request.voids);
    entities_.ask(std::move(request), std::move(answer));
  }

  void view(runtime::view_request request, runtime::view_handler answer) override {
    entities_.view(std::move(request), std::move(answer));
  }

  void when_current(timestamp deadline, std::function<void(result<void>)> done) override {
    entities_.when_current(deadline, std::move(done));
  }

 private:
  runtime::gateway& entities_;
  const std::string principal_;
};

}  // namespace

std::unique_ptr<runtime::gateway> make_client_gateway(runtime::gateway& entities, std::string principal) {
  return std::make_unique<client_gateway>(entities, std::move(principal));
}

}  // namespace bv::rpc
