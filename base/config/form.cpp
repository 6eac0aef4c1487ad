#include "base/config/form.hpp"

namespace bv::config {

form<bool> boolean() {
  return {kind::boolean, "true or false", [](const value& said) -> result<bool> { return std::get<bool>(said); }};
}

form<std::int64_t> integer(std::int64_t low, std::int64_t high, std::string accepts) {
  if (accepts.empty()) accepts = std::to_string(low) + " to " + std::to_string(high);
  return {kind::integer, accepts, [=](const value& said) -> result<std::int64_t> {
            const auto number = std::get<std::int64_t>(said);
            if (number >= low && number <= high) return number;
            return refused(std::to_string(number) + " is out of bounds; it must be " + accepts);
          }};
}

form<double> ratio() {
  return {kind::number, "0 to 1, such as 0.01", [](const value& given) -> result<double> {
            const auto number = std::get<double>(given);
            if (number >= 0 && number <= 1) return number;
            return refused("it must be from 0 to 1, such as 0.01 for 1%");
          }};
}

form<listen_address> address() { return text("HOST:PORT; port 0 selects a free port", parse_address); }

form<std::string> file(std::string accepts) {
  return {kind::text, std::move(accepts), [](const value& said) -> result<std::string> {
            const auto& name = std::get<std::string>(said);
            BV_TRY(check_path(name));
            return name;
          }};
}

}  // namespace bv::config
