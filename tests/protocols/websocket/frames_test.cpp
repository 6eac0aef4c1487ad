// The rules of RFC 6455 sections 5, 7.4 and 8.1 and of RFC 7692, as bytes.
// covers: protocols/websocket/deflate.cpp
#include "protocols/websocket/frames.hpp"

#include <random>

#include "tests/protocols/websocket/socket_client.hpp"

namespace bv::websocket::test {
namespace {

using namespace std::string_literals;
using said = std::vector<std::string>;

constexpr std::size_t size_max = 70'000;

/// What is made of bytes that come in pieces of that size: "1 Hello" for a text, "8 1000 bye" for a close, "! 1002".
said read_in_pieces(std::string bytes, std::size_t piece, bool deflate) {
  frame_reader reader(size_max, deflate);
  said all;
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    for (auto input = std::span(bytes).subspan(at, std::min(piece, bytes.size() - at)); !input.empty();) {
      const auto came = reader.next(input);
      const auto code = std::to_string(static_cast<unsigned>(came.code));
      if (came.is == frame_reader::incoming::kind::violation) return all.push_back("! " + code), all;
      if (came.is == frame_reader::incoming::kind::whole)
        all.push_back(std::to_string(static_cast<int>(came.of)) + " " + (came.of == opcode::close ? code + " " : "") +
                      std::string(came.data));
    }
  return all;
}

/// The same however it is cut.
said read(const std::string& bytes, bool deflate = false) {
  const auto whole = read_in_pieces(bytes, bytes.size(), deflate);
  for (const std::size_t piece : {1, 2, 3, 7, 1000}) REQUIRE(read_in_pieces(bytes, piece, deflate) == whole);
  return whole;
}

const said against_the_rules{"! 1002"}, no_text{"! 1007"}, too_much{"! 1009"};

}  // namespace

TEST_CASE("frames: the example of section 5.7, and each size at which the length is written otherwise") {
  CHECK(read("\x81\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58") == said{"1 Hello"});
  for (const std::size_t size : {0, 1, 125, 126, 127, 65535, 65536, 70'000}) {
    const std::string payload(size, '\xfe');
    CHECK(read(frame(fin | binary, payload)) == said{"2 " + payload});
    std::string head;
    append_frame_head(head, opcode::binary, size);
    head[1] = static_cast<char>(head[1] | 0x80);
    CHECK(frame(fin | binary, payload).starts_with(head));
  }
}

TEST_CASE("frames: a message may come in fragments, empty ones too, with control frames between them") {
  CHECK(read(frame(text, "") + frame(more, "Hel") + frame(fin | ping, "1") + frame(more, "") + frame(fin | pong, "") +
             frame(fin, "lo") + frame(text, "") + frame(fin, "") + frame(fin | text, "next")) ==
        said{"9 1", "10 ", "1 Hello", "1 ", "1 next"});
  CHECK(read(frame(fin, "nothing has begun")) == against_the_rules);
  CHECK(read(frame(text, "one") + frame(fin | text, "another")) == against_the_rules);
  CHECK(read(frame(fin | text, "a") + frame(more, "b")) == said{"1 a", "! 1002"});
}

TEST_CASE("frames: what is reserved, not masked or written at length is refused") {
  for (const unsigned bit : {0x10, 0x20, 0x40}) CHECK(read(frame(fin | bit | text, "a")) == against_the_rules);
  for (const unsigned code : {3, 4, 5, 6, 7, 11, 12, 13, 14, 15})
    CHECK(read(frame(fin | code, "")) == against_the_rules);
  CHECK(read("\x81\x05Hello") == against_the_rules);
  CHECK(read("\x82\xfe\x00\x01\0\0\0\0x"s) == against_the_rules);
  CHECK(read("\x82\xff\0\0\0\0\0\0\xff\xff\0\0\0\0"s) == against_the_rules);
  CHECK(read("\x82\xff\x80\0\0\0\0\0\0\0\0\0\0\0"s) == against_the_rules);
}

TEST_CASE("frames: a control frame is one piece of at most 125 bytes") {
  CHECK(read(frame(fin | ping, std::string(125, 'p'))) == said{"9 " + std::string(125, 'p')});
  CHECK(read(frame(fin | ping, std::string(126, 'p'))) == against_the_rules);
  CHECK(read(frame(ping, "p") + frame(fin, "q")) == against_the_rules);
}

TEST_CASE("frames: a close has no code, or one that may be sent and a text") {
  CHECK(read(frame(fin | close, "")) == said{"8 1005 "});
  CHECK(read(frame(fin | close, "x")) == against_the_rules);
  for (const unsigned code : {1000, 1001, 1002, 1003, 1007, 1008, 1009, 1010, 1011, 1014, 3000, 3999, 4000, 4999})
    CHECK(read(frame(fin | close, code_bytes(code) + "bye")) == said{"8 " + std::to_string(code) + " bye"});
  for (const unsigned code : {0, 999, 1004, 1005, 1006, 1015, 1016, 1100, 2000, 2999, 5000, 65535})
    CHECK(read(frame(fin | close, code_bytes(code))) == against_the_rules);
  CHECK(read(frame(fin | close, code_bytes(1000) + "\xff")) == no_text);
}

TEST_CASE("frames: a text is UTF-8 wherever it is cut, and is refused as soon as it can't become one") {
  const std::string sound = "\xce\xba\xe1\xbd\xb9\xf0\x9f\x98\x80\xf4\x8f\xbf\xbf\xed\x9f\xbf\xe0\xa0\x80!";
  for (std::size_t cut = 0; cut <= sound.size(); ++cut)
    CHECK(read(frame(text, sound.substr(0, cut)) + frame(fin, sound.substr(cut))) == said{"1 " + sound});
  for (const std::string wrong :
       {"\x80", "\xc0", "\xc1\xbf", "\xe0\x9f", "\xed\xa0", "\xf0\x8f", "\xf4\x90", "\xf5", "\xff", "\xce!"}) {
    CHECK(read(frame(text, sound + wrong)) == no_text);
    CHECK(read(frame(fin | text, wrong)) == no_text);
    CHECK(read(frame(fin | binary, wrong)) == said{"2 " + wrong});
  }
  CHECK(read(frame(text, "\xf0\x9f") + frame(fin, "\x98")) == no_text);
}

TEST_CASE("frames: a message that is too large is refused by its head, in fragments and packed as well") {
  CHECK(read(frame(fin | binary, std::string(size_max + 1, 'x')).substr(0, 14)) == too_much);
  CHECK(read("\x82\xff\x7f\xff\xff\xff\xff\xff\xff\xff\0\0\0\0"s) == too_much);
  CHECK(read(frame(binary, std::string(size_max, 'x')) + frame(fin, "x")) == too_much);
  CHECK(read(frame(fin | rsv1 | binary, pack(std::string(size_max + 1, 'x'))), true) == too_much);
  CHECK(read(frame(fin | rsv1 | binary, pack(std::string(size_max, 'x'))), true) ==
        said{"2 " + std::string(size_max, 'x')});
}

TEST_CASE(
    "frames: the examples of RFC 7692 section 7.2.3 are unpacked; only a message's first frame says that it is "
    "packed") {
  for (const auto& hello :
       {"\xf2\x48\xcd\xc9\xc9\x07\x00"s, "\x00\x05\x00\xfa\xff\x48\x65\x6c\x6c\x6f\x00"s,
        "\xf3\x48\xcd\xc9\xc9\x07\x00\x00"s, "\xf2\x48\x05\x00\x00\x00\xff\xff\xca\xc9\xc9\x07\x00"s,
        as_stored_block("He") + pack("llo")})
    CHECK(read(frame(rsv1 | text, hello.substr(0, 3)) + frame(fin, hello.substr(3)) + frame(fin | text, "plain"),
               true) == said{"1 Hello", "1 plain"});
  CHECK(read(frame(fin | rsv1 | text, "\0"s), true) == said{"1 "});
  CHECK(read(frame(text, "a") + frame(fin | rsv1, "b"), true) == against_the_rules);
  CHECK(read(frame(fin | rsv1 | ping, ""), true) == against_the_rules);
  CHECK(read(frame(fin | rsv1 | text, pack("\xff")), true) == no_text);
  CHECK(read(frame(fin | rsv1 | binary, "\xff\xff\xff"), true) == no_text);
}

TEST_CASE(
    "frames: any messages in any fragments are read as they were sent, and damaged ones alike however they are cut") {
  std::mt19937 lots(6455);
  for (int round = 0; round < 300; ++round) {
    CAPTURE(round);
    std::string bytes;
    said sent;
    for (int messages = 0; messages < 4; ++messages) {
      std::string message(lots() % 400, '\0');
      for (auto& one : message) one = static_cast<char>(lots() % 7 * 41);
      const bool packed = lots() % 2 == 0;
      auto left = packed ? pack(message) : message;
      for (unsigned first = binary | (packed ? rsv1 : 0);; first = more) {
        const auto size = lots() % 200;
        bytes += frame(first | (size >= left.size() ? fin : 0), left.substr(0, size));
        if (size >= left.size()) break;
        left.erase(0, size);
      }
      sent.push_back("2 " + message);
    }
    REQUIRE(read(bytes, true) == sent);
    bytes[lots() % bytes.size()] = static_cast<char>(lots());
    read(bytes, true);
  }
}

}  // namespace bv::websocket::test
