#include "protocols/grpc/reflection.hpp"

#include <algorithm>
#include <functional>

#include "protocols/grpc/protobuf/wire.hpp"

namespace bv::grpc {
namespace {

enum question : std::uint32_t { by_filename = 3, by_symbol, by_extension, extension_numbers, list_services };

void put_problem(std::string& out, code is, const char* message) {
  put_message(out, 7, [&] { put_number(out, 1, static_cast<std::uint64_t>(is)), put_text(out, 2, message); });
}

/// With all that it imports, which a client would ask for next.
void put_files(std::string& out, const proto_file* wanted, const proto_files& files) {
  if (!wanted) return put_problem(out, code::not_found, "there is no such file or symbol");
  put_message(out, 4, [&] {
    std::vector all{wanted};
    for (std::size_t i = 0; i < all.size(); ++i) {
      put_sized(out, 1, descriptor_of(*all[i], files));
      for (const auto* one : files.imports_of(*all[i]))
        if (std::ranges::count(all, one) == 0) all.push_back(one);
    }
  });
}

void put_reflected(std::string& out, const entry& asked, const proto_files& files) {
  const auto symbol = asked.data.substr(asked.data.starts_with('.') ? 1 : 0);
  switch (asked.number) {
    case by_filename: {
      const auto found = std::ranges::find(files.all(), asked.data, &proto_file::path);
      return put_files(out, found == files.all().end() ? nullptr : &*found, files);
    }
    case by_symbol: return put_files(out, files.file_of(symbol), files);
    case by_extension: return put_problem(out, code::not_found, "there are no extensions");
    case extension_numbers:
      if (!files.file_of(symbol)) return put_problem(out, code::not_found, "there is no such type");
      return put_message(out, 5, [&] { put_text(out, 1, symbol); });
    case list_services:
      return put_message(out, 6, [&] {
        for (const auto& one : files.all())
          if (one.service) put_message(out, 1, [&] { put_text(out, 1, one.package + '.' + one.service->name); });
      });
    default: return put_problem(out, code::invalid_argument, "the request is empty");
  }
}

void reflect(const proto_files& files, const outflow& to, std::string_view message) {
  const auto said = entries::of(message);
  if (!said) return to.finish(status::of(said.error()));
  entry asked;
  for (const auto& one : said->all)
    if (one.number >= by_filename && one.number <= list_services) asked = one;
  std::string out;
  put_text(out, 1, said->text(1).value_or(""));
  put_sized(out, 2, message);
  put_reflected(out, asked, files);
  to.send(out);
}

}  // namespace

result<void> add_reflection(method_table& methods, const proto_files& files, const edge::guard& door) {
  const auto talk = [&files, &door](const call& it, const http::request&) -> result<method::dialog_maker> {
    BV_TRY(door.allow(it.answer.who(), edge::element::description()));
    return [&files](const outflow& to, http::response&) {
      return dialog{std::bind_front(reflect, std::cref(files), to), [to] { to.finish({}); }};
    };
  };
  for (const std::string version : {"v1", "v1alpha"})
    BV_TRY(methods.add("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo", {.talk = talk}));
  return {};
}

}  // namespace bv::grpc
