#include "protocols/edge/protocol.hpp"
#include "protocols/admin/server.hpp"
#include "protocols/admin/socket.hpp"

namespace bv::admin {
namespace {

/// The operators' socket in the data folder. Whoever else serves on it was left behind: the node alone has its folder.
class service final : public edge::service {
 public:
  explicit service(edge::environment around) : around_(std::move(around)) {}

  result<void> wait(std::function<error()> why) override {
    BV_ASSIGN(serving_, server::start_waiting(socket_of(around_.data_dir), std::move(why)));
    return {};
  }
  result<void> serve(edge::door&) override {
    serving_.reset();
    BV_ASSIGN(serving_, server::start(socket_of(around_.data_dir), around_.operations()));
    return {};
  }
  void drain() override {
    if (serving_) serving_->stop();
  }

 private:
  const edge::environment around_;
  std::unique_ptr<server> serving_;
};

}  // namespace

edge::protocol protocol() {
  return {.name = "admin", .make = [](const edge::environment& around) -> std::unique_ptr<edge::service> {
            return around.operations ? std::make_unique<service>(around) : nullptr;
          }};
}

}  // namespace bv::admin
