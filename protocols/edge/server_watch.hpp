#pragma once

#include <chrono>
#include <string_view>

namespace bv::edge {

/// A request that a server has dealt with. Its texts are good during the call only; all but `code` are the
/// client's, whatever he wrote.
struct answered_request {
  std::string_view method;  ///< "POST"; of RPC the call: "ask". Empty: the request never came whole
  std::string_view path;    ///< without the query; of RPC the entity or the query
  int status = 0;           ///< 0 where the protocol has none
  std::string_view code;    ///< of the error; empty if there was none
  std::string_view correlation;
  std::chrono::steady_clock::duration took{};
  bool failed = false;          ///< for the node's reasons, or for want of time: not because of what was asked
  std::string_view trace = {};  ///< W3C traceparent, or empty
};

/// What a server tells whoever runs it. Threads: any; it must not block.
class server_watch {
 public:
  virtual ~server_watch() = default;
  virtual void answered(const answered_request& what) = 0;
  /// A client could not be let in because the process, or the machine, has no file descriptor left.
  virtual void out_of_descriptors() = 0;
};

}  // namespace bv::edge
