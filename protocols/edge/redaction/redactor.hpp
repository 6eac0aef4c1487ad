// Every state, event and query response passes through a redactor before it reaches an encoder. Access checks, policies
// and filters come first and see the stored message.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "base/schema/contract.hpp"
#include "base/schema/restricted/redaction.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::edge {

class personal_keys;
class retraction_index;

/// Where a message comes from. A query's response has neither contract nor entity.
struct message_origin {
  const schema::aggregate_contract* contract = nullptr;
  std::string_view entity = {};  ///< with its tenant
  /// Of a stored event or a past state. Nothing has retracted a message without it.
  std::optional<std::uint64_t> version = {};
};

/// What one reader may see of the messages that it may read. guard::visibility_of() makes that of a caller.
struct visibility {
  schema::visible_fields fields = {};
  /// For `$derivedFrom`; `source` is TYPE/ID. Null: it may read no source.
  std::function<result<bool>(const message_origin&, std::string_view source)> may_read_source = {};
};

/// visibility::may_read_source for code that takes only yes or no. Its work must be discarded if `outcome` is an error.
struct source_check {
  const visibility& reader;
  message_origin origin = {};
  result<void> outcome = {};

  bool operator()(std::string_view source) {
    const auto allowed = reader.may_read_source(origin, source);
    if (!allowed) outcome = failure(allowed.error());
    return allowed.value_or(false);
  }
};

/// A saga's events hold its input and its responses as `$secret` Data, whose fields the redactor cannot see.
enum class run_secrecy : std::uint8_t {
  none,         ///< neither its input type nor its domain has restricted fields
  binary_data,  ///< a response may be a message with secret fields
  all_data      ///< its input type is unknown or has restricted fields, and the input may be JSON
};
/// `event` is empty for a state.
using run_secrecy_lookup = std::function<run_secrecy(std::string_view run_id, bytes_view event)>;

/// Decrypts personal fields, and empties the fields that the reader may not see.
/// Threads: any; may touch the disk. Errors: those of schema::redacted() and of retraction_index.
struct redactor {
  std::shared_ptr<personal_keys> keys = {};                  ///< null: the messages are not encrypted
  std::shared_ptr<const retraction_index> retractions = {};  ///< null: what can be retracted counts as retracted
  run_secrecy_lookup secrecy_of_run = {};                    ///< null: `all_data`

  /// Nothing if the reader gets the message as it is.
  [[nodiscard]] result<std::optional<bytes>> redacted(const schema::struct_type& root, bytes_view message,
                                                      const message_origin& origin, const visibility& reader) const;
  [[nodiscard]] result<void> redact(const schema::struct_type& root, bytes& message, const message_origin& origin,
                                    const visibility& reader) const;
  /// An event that this version does not know, or whose contract is null, loses its payload, unless the reader
  /// may see both internal and secret fields.
  [[nodiscard]] result<void> redact(const schema::aggregate_contract* contract, runtime::logged_event& event,
                                    const visibility& reader) const;
};

}  // namespace bv::edge
