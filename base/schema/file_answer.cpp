#include "base/schema/file_answer.hpp"

#include <capnp/any.h>

#include "base/assert.hpp"
#include "base/schema/message.hpp"

namespace bv::schema {

result<file_answer> file_in(const query_contract& query, bytes_view answer) {
  BV_ASSERT(query.answers_file(), "the contract says that it is one");
  file_answer found;
  BV_TRY(read_message(answer, [&](capnp::MessageReader& message) {
    const auto fields = message.getRoot<capnp::AnyStruct>().getPointerSection();
    const auto at = [&](const char* name) {
      const auto slot = query.answer().find(name)->slot;
      return slot < fields.size() ? fields[slot] : capnp::AnyPointer::Reader();
    };
    found.media_type = at("mediaType").getAs<capnp::Text>().cStr();
    const auto content = at("content").getAs<capnp::Data>().asChars();
    found.content.assign(content.begin(), content.size());
  }));
  return found;
}

}  // namespace bv::schema
