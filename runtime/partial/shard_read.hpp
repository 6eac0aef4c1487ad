#pragma once

#include <functional>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "runtime/partial/call_coding.hpp"
#include "runtime/partial/shard_calls.hpp"

namespace bv::runtime {

/// A function of one shard's journal or entity index that every node can call: it runs here if this node holds the
/// shard, and otherwise on a replica. Threads: any. Errors: the function's, and `shard_unavailable`.
template <class Request, class Response>
class shard_read {
 public:
  using function = std::function<result<Response>(storage::shard_id, const Request&)>;

  /// `calls` is null if the node is alone. What `read` refers to must stay valid until the node stops.
  shard_read(const event_log& log, shard_calls* calls, std::string name, function read)
      : log_(log), calls_(calls), name_(std::move(name)), read_(std::move(read)) {
    if (!calls_) return;
    calls_->serve(name_, [&log, read = read_](storage::shard_id shard, const bytes& request,
                                              const shard_calls::responder& respond) {
      respond(serve(log, read, shard, request));
    });
  }

  /// Blocks.
  result<Response> operator()(storage::shard_id shard, const Request& request) const {
    BV_ASSIGN(auto responses, gather({{shard, request}}));
    return std::move(responses.front());
  }

  /// Asks all replicas at once, and blocks. The responses are in the order of the requests.
  result<std::vector<Response>> gather(const std::vector<std::pair<storage::shard_id, Request>>& requests) const {
    std::vector<std::future<result<Response>>> pending(requests.size());
    for (std::size_t i = 0; i < requests.size(); ++i)
      if (!log_.holds(requests[i].first)) pending[i] = ask(requests[i].first, requests[i].second);
    std::vector<Response> responses;
    responses.reserve(requests.size());
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const auto& [shard, request] = requests[i];
      auto response = pending[i].valid() ? await(shard, pending[i]) : read_held(log_, read_, shard, request);
      if (!response) return failure(response.error());
      responses.push_back(*std::move(response));
    }
    return responses;
  }

  /// Does not block. Calls `done` on any thread, unless the node stops. The node must not be alone.
  void start(storage::shard_id shard, const Request& request, std::function<void(result<Response>)> done) const {
    calls_->call(shard, name_, call_coding::pack(request), [done = std::move(done)](const result<bytes>& response) {
      done(response ? call_coding::unpack<Response>(*response) : failure(response.error()));
    });
  }

 private:
  /// The files of a shard may be removed during the read, which would then take entities for absent.
  static result<Response> read_held(const event_log& log, const function& read, storage::shard_id shard,
                                    const Request& request) {
    if (!log.holds(shard)) return failure(shard_unavailable(shard));
    auto response = read(shard, request);
    if (!log.holds(shard)) return failure(shard_unavailable(shard));
    return response;
  }

  static result<bytes> serve(const event_log& log, const function& read, storage::shard_id shard, bytes_view data) {
    BV_ASSIGN(const auto request, call_coding::unpack<Request>(data));
    BV_ASSIGN(auto response, read_held(log, read, shard, request));
    return call_coding::pack(std::move(response));
  }

  [[nodiscard]] std::future<result<Response>> ask(storage::shard_id shard, const Request& request) const {
    const auto promise = std::make_shared<std::promise<result<Response>>>();
    auto future = promise->get_future();
    if (calls_ && calls_->may_wait())
      start(shard, request, [promise](result<Response> response) { promise->set_value(std::move(response)); });
    else
      promise->set_value(failure(shard_unavailable(shard)));
    return future;
  }

  static result<Response> await(storage::shard_id shard, std::future<result<Response>>& response) {
    try {
      return response.get();
    } catch (const std::future_error&) {  // a node that stops has dropped the call
      return failure(shard_unavailable(shard));
    }
  }

  const event_log& log_;
  shard_calls* const calls_;
  const std::string name_;
  const function read_;
};

}  // namespace bv::runtime
