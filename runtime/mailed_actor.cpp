#include "runtime/mailed_actor.hpp"

#include <cxxabi.h>

#include <cstdlib>
#include <exception>
#include <memory>
#include <string>
#include <typeinfo>

#include "base/assert.hpp"

namespace bv::runtime {
namespace {

std::string readable(const std::type_info& type) {
  const std::unique_ptr<char, decltype(&std::free)> name(abi::__cxa_demangle(type.name(), nullptr, nullptr, nullptr),
                                                         &std::free);
  return name ? name.get() : type.name();
}

/// What was thrown, in words.
std::string reason_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& why) {
    return readable(typeid(why)) + ": " + why.what();
  } catch (...) {
    return "an exception not derived from std::exception";
  }
}

/// Types only: what the message says may be somebody's own business.
std::string types_in(const caf::mailbox_element* mail) {
  if (!mail) return "startup";
  std::string types;
  const auto& content = mail->content();
  for (std::size_t i = 0; i < content.size(); ++i) {
    const auto [number, type] = content.type(i);
    types += (i == 0 ? "" : ", ") + (type ? readable(*type) : "CAF's type " + std::to_string(number));
  }
  return "the message (" + types + ")";
}

}  // namespace

void mailed_actor::end_with_process() {
  set_exception_handler([this](std::exception_ptr& thrown) -> caf::error {
    const auto said =
        readable(typeid(*this)) + " threw at " + types_in(current_mailbox_element()) + " " + reason_of(thrown);
    BV_ASSERT(!thrown, said.c_str());
    return {};
  });
}

}  // namespace bv::runtime
