// Reply codes are those of RFC 5321, section 4.2.3, and enhanced status codes those of RFC 3463.
#include "protocols/smtp/rejection.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/predicate.hpp>
#include <charconv>

#include "base/schema/validation.hpp"

namespace bv::smtp {
namespace {

/// Servers often report these only after RCPT or DATA, although they do not concern the recipient.
constexpr std::array<std::string_view, 6> sender_side_codes{
    "5.1.7",  // the syntax of the sender's address
    "5.1.8",  // the sender's domain
    "5.3.1",  // the server is full
    "5.3.2",  // the server accepts no messages
    "5.3.5",  // the server is misconfigured
    "5.4.5",  // congestion; Gmail reports its daily sending quota with it
};
/// Security and policy: relaying, authentication and the sender's reputation.
constexpr std::string_view policy_codes = "5.7.";

}  // namespace

void rejection::on_command(std::string_view line) {
  recipient_named_ = recipient_named_ || line.starts_with("RCPT ");
  quitting_ = quitting_ || line.starts_with("QUIT");
}

void rejection::on_reply(std::string_view line) {
  static const schema::pattern enhanced(R"([45]\.\d{1,3}\.\d{1,3})");
  constexpr std::size_t code_size = 3;
  if (quitting_ || line.size() < code_size) return;
  int code = 0;
  const auto digits = line.substr(0, code_size);
  if (std::from_chars(digits.begin(), digits.end(), code).ptr != digits.end()) return;
  // A reply of several lines need not repeat its enhanced code.
  if (code != code_) {
    enhanced_code_.clear();
    names_quota_ = false;
  }
  // Providers report an exhausted quota with various codes, or none.
  names_quota_ = names_quota_ || boost::algorithm::icontains(line, "quota");
  code_ = code;
  line.remove_prefix(std::min(line.size(), code_size + 1));
  if (const auto word = line.substr(0, line.find_first_of(" \r\n")); enhanced.matches(word)) enhanced_code_ = word;
}

bool rejection::is_permanent() const {
  if (!recipient_named_ || names_quota_ || code_ < 550 || code_ > 554) return false;
  return !enhanced_code_.starts_with('4') && !enhanced_code_.starts_with(policy_codes) &&
         std::ranges::count(sender_side_codes, enhanced_code_) == 0;
}

std::string rejection::codes() const {
  return std::to_string(code_) + (enhanced_code_.empty() ? "" : " " + enhanced_code_);
}

}  // namespace bv::smtp
