#include "protocols/caf_gateway/connection.hpp"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <utility>

#include "protocols/basp/middleman.hpp"
#include "protocols/caf_gateway/gateway_broker.hpp"
#include "protocols/caf_gateway/limits.hpp"
#include "protocols/caf_gateway/request_handler.hpp"

namespace bv::caf_gateway {

connection::connection(caf::actor_system& system, server_context context, std::string address,
                       std::function<void()> on_closed)
    : system_(system), context_(std::move(context)), address_(std::move(address)), on_closed_(std::move(on_closed)) {}

void connection::start(int socket, ssl_ctx_st* tls, instant now) {
  deadline_ = now + limits::login_timeout;
  wire_ = cluster::make_wire(basp::io_of(system_), socket, tls, cluster::side::accepts,
                             static_cast<unsigned>(limits::write_timeout.count()), *this);
  wire_->start();
}

void connection::on_ready() {
  state_ = state::serving;
  const auto* const certificate = wire_->peer();
  requests_ =
      std::make_shared<request_handler>(context_, client_identity{address_, certificate ? certificate->subject : ""});
  actor_ = spawn_gateway_broker(system_, requests_);
  session_.emplace(basp::session_options{.own_role = basp::role::server,
                                         .local_actor = actor_,
                                         .interface = actor_->get()->message_types(),
                                         .message_bytes_max = limits::message_bytes_max,
                                         .output_bytes_max = limits::output_bytes_max,
                                         .senders_max = limits::senders_max},
                   static_cast<basp::session_listener&>(*this));
}

void connection::on_bytes(bytes_view data) {
  if (!requests_->has_logged_in()) bytes_before_login_ += data.size();
  if (bytes_before_login_ > limits::bytes_before_login_max)
    return fail({error_kind::too_large, "basp_too_large", "the client sent too much before its login"});
  session_->receive(data);
}

void connection::on_output() {
  if (writing_ || session_->output_bytes() == 0) return;
  writing_ = !wire_->write({session_->take_output()});
}

void connection::on_written() {
  writing_ = false;
  on_output();
}

/// A timeout is the limit on writes without progress. Any other loss is an ordinary disconnect.
void connection::on_broken(const error& why) {
  cluster::is_loss(why) && why.kind != error_kind::timeout ? close() : fail(why);
}

void connection::tick(instant now) {
  switch (state_) {
    case state::handshake:
    case state::serving: return check_login(now);
    case state::draining:
      if (!requests_->is_idle() && now < deadline_) return;
      stop_actor();
      deadline_ = now + limits::close_timeout;
      state_ = state::exiting;
      return;
    case state::exiting:
      if (now >= deadline_) return close();
      if (writing_ || session_->output_bytes() > 0) return;
      session_->close();
      state_ = state::lingering;
      return wire_->linger({});
    case state::lingering:
      if (now >= deadline_) close();
      return;
    case state::closed: return;
  }
}

void connection::check_login(instant now) {
  if (requests_) requests_->check_subscriptions();
  if (requests_ && requests_->has_valid_credential())
    deadline_ = now + limits::login_timeout;
  else if (now >= deadline_)
    fail({error_kind::unauthenticated, "login_required", "the client did not log in in time"});
}

void connection::drain(instant now) {
  if (state_ != state::serving) return close();
  state_ = state::draining;
  deadline_ = now + limits::drain_timeout;
  requests_->drain();
}

void connection::stop_actor() {
  if (!actor_) return;
  requests_->close();
  caf::anon_send_exit(std::exchange(actor_, nullptr), caf::exit_reason::user_shutdown);
}

void connection::fail(const error& why) {
  ++context_.counts.connections_failed;
  if (context_.watch) context_.watch->answered({.path = address_, .code = why.code});
  close();
}

void connection::close() {
  if (std::exchange(state_, state::closed) == state::closed) return;
  wire_->close();
  if (session_) session_->close();
  stop_actor();
  on_closed_();
}

}  // namespace bv::caf_gateway
