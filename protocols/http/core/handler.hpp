#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/http/core/message.hpp"

namespace bv::http {

class exchange;

/// The right to answer one request, once, from any thread, now or later. Copies stand for the same answer. If
/// all copies go without having answered, the client gets a 500: nobody waits for ever.
class responder {
 public:
  explicit responder(std::shared_ptr<exchange> about) : about_(std::move(about)) {}

  /// Answers. A second answer is dropped.
  void send(response answer) const;
  /// Answers with what `make` returns. It runs on the connection's thread, so that the thread that has the
  /// result need not spend its time on rendering it, or on this thread if that is idle (mailbox.hpp).
  void send(std::function<response()> make) const;
  /// By what the client can ask about this request: answers that the server makes itself tell it as well.
  /// While on_request() runs, before the answer. `is_recorded`: the request has a span in the traceparent `trace`.
  void known_as(std::string_view correlation, std::string_view trace, bool is_recorded) const;

 private:
  std::shared_ptr<exchange> about_;
};

/// What the server calls for every request, on the connection's thread: it must not block.
class handler {
 public:
  virtual ~handler() = default;
  virtual void on_request(const request& asked, responder answer) = 0;
  /// Whether it asks after the node itself: then it is answered even if there is no room for more clients.
  virtual bool is_probe(const request&) const { return false; }
  /// Whether a request of HTTP/2 for that path and of that Content-Type is handed over before its body has come: see response::reads.
  virtual bool reads_as_it_comes(std::string_view, std::string_view) const { return false; }
  /// The same as a problem, for a request of HTTP/2 with that Content-Type whose client would not understand one.
  virtual std::optional<response> refusal_for(std::string_view, const error&) const { return std::nullopt; }
};

/// What a stream ends with, however much waits before it.
struct last_words {
  std::string body = {};
  std::string trailers = {};  ///< as response::trailers
};

/// The body of an answer that goes on: bytes on their way to one client, a bounded number of them. Threads: any.
class stream {
 public:
  /// `changed` is called on the connection's thread when all bytes written so far are with the kernel, and
  /// when the client has gone. It must not block. `usual`: what finish() says, as when the server stops.
  static std::shared_ptr<stream> make(std::size_t buffer_bytes_max, std::function<void()> changed,
                                      last_words usual = {});
  virtual ~stream() = default;

  /// False if the client is gone, or too slow: the piece does not fit, and the client is cut off.
  virtual bool write(std::string_view piece) = 0;
  /// Writes it if there is room, or, as it may never fit, if nothing else waits.
  virtual bool offer(std::string_view piece) = 0;
  /// How many bytes write() would take now.
  virtual std::size_t room() const = 0;
  /// Ends the answer properly after what was written.
  virtual void finish() = 0;
  /// Only the first ending counts.
  virtual void finish(const last_words& with) = 0;
  virtual bool closed() const = 0;
};

}  // namespace bv::http
