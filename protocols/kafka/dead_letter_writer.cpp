#include "protocols/kafka/dead_letter_writer.hpp"

namespace bv::kafka {

void dead_letter_writer::write(connector::inbound::dead_letter letter, const std::string& topic,
                               std::int32_t partition) {
  auto added = connector::inbound::reason_headers(letter.reason);
  added.insert(added.end(), {{"bv-source-topic", topic},
                             {"bv-source-partition", std::to_string(partition)},
                             {"bv-source-offset", std::to_string(letter.original.at.offset)}});
  // A dead letter that was published again has the headers of its first failure.
  std::erase_if(letter.original.headers, [](const auto& header) {
    return header.first.starts_with("bv-error-") || header.first.starts_with("bv-source-");
  });
  auto owned = std::make_unique<pending>(pending{std::move(letter.original), std::move(added)});
  auto& entry = *owned;
  pending_.emplace(&entry, std::move(owned));
  send(entry);
}

void dead_letter_writer::send(pending& letter) {
  std::vector<connector::header> headers;
  headers.reserve(letter.original.headers.size() + letter.added_headers.size());
  for (const auto* const list : {&letter.original.headers, &letter.added_headers})
    for (const auto& [name, value] : *list) headers.push_back({name, value});
  const auto code = producer_->send(letter.original.key, letter.original.body, headers, &letter);
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) handle_error(letter, code);
}

/// A record that is too large for the topic would block its partition for ever. Its position and the reason are enough
/// to find it.
void dead_letter_writer::handle_error(pending& letter, rd_kafka_resp_err_t code) {
  const bool is_too_large =
      code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE || code == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE;
  if (!is_too_large || letter.is_reduced) return producer_->fail(code);
  letter.is_reduced = true;
  letter.original = {.at = letter.original.at};
  letter.added_headers.emplace_back("bv-source-omitted", "true");
  send(letter);
}

connector::sink_status dead_letter_writer::poll(std::vector<connector::inbound::position>& stored) {
  return producer_->poll([&](const void* tag, rd_kafka_resp_err_t code) {
    auto& letter = *pending_.at(tag);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return handle_error(letter, code);
    stored.push_back(letter.original.at);
    pending_.erase(tag);
  });
}

}  // namespace bv::kafka
