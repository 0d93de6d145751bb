#include "protocol/wire/checksum.h"

#include "protocol/base/hash.h"

#define ADLER_MODULUS 65521U

/* After so many words the sums of sums, kept in lanes of 16 bits, cannot have overflowed: 510 * 15 * 16 / 2 < 2^16. */
#define RUN_WORDS 16U

/* So many runs fit into sums of 64 bits, with room to spare. */
#define STRETCH_OCTETS ((size_t)1 << 20)

#define EVEN_OCTETS UINT64_C(0x00ff00ff00ff00ff)
#define EVEN_LANES UINT64_C(0x0000ffff0000ffff)

struct sums {
    uint64_t a, b;
};

/* Four lanes of 16 bits, the lowest first, each times its weight.  Two lanes at a time lie 32 bits apart, so that no product runs into another. */
static uint64_t weigh(uint64_t lanes, uint64_t w0, uint64_t w1, uint64_t w2, uint64_t w3)
{
    return ((lanes & EVEN_LANES) * (w0 << 32 | w2) + (lanes >> 16 & EVEN_LANES) * (w1 << 32 | w3)) >> 32;
}

/* A word's octets x0 to x7 add their sum to `a`; to `b` they add 8 x0 + 7 x1 + ... + x7, and eight times their sum for each word behind them.
 * Lanes add up the words first, and are weighed once. */
static void add_run(struct sums *sums, const uint8_t *octets, size_t words)
{
    uint64_t both = 0, odd = 0, behind = 0;
    for (size_t i = 0; i < words; i++) {
        uint64_t word = hash_word(octets + 8 * i);
        behind += both;
        odd += word >> 8 & EVEN_OCTETS;
        both += (word >> 8 & EVEN_OCTETS) + (word & EVEN_OCTETS);
    }
    sums->b += 8 * words * sums->a + weigh(behind, 8, 8, 8, 8) + weigh(both, 8, 6, 4, 2) - weigh(odd, 1, 1, 1, 1);
    sums->a += weigh(both, 1, 1, 1, 1);
}

static uint32_t add_stretch(uint32_t sum, const uint8_t *octets, size_t length)
{
    struct sums sums = {sum & 0xffffU, sum >> 16};
    while (length >= 8) {
        size_t words = length / 8 < RUN_WORDS ? length / 8 : RUN_WORDS;
        add_run(&sums, octets, words);
        octets += 8 * words;
        length -= 8 * words;
    }
    for (size_t i = 0; i < length; i++) {
        sums.a += octets[i];
        sums.b += sums.a;
    }
    return (uint32_t)(sums.b % ADLER_MODULUS << 16 | sums.a % ADLER_MODULUS);
}

uint32_t adler32_add(uint32_t sum, const uint8_t *octets, size_t length)
{
    for (; length > STRETCH_OCTETS; octets += STRETCH_OCTETS, length -= STRETCH_OCTETS) {
        sum = add_stretch(sum, octets, STRETCH_OCTETS);
    }
    return add_stretch(sum, octets, length);
}

/* ---- CRC-32 ---- */

/* What an octet followed by 0 to 7 others does to the remainder.  It is linear, so eight numbers stand for a row: what each single bit does. */
#define BIT(i, b, x) ((i) >> (b)&1U ? (x) : 0U)
#define ENTRY(i, x0, x1, x2, x3, x4, x5, x6, x7)                                                                       \
    (BIT(i, 0, x0) ^ BIT(i, 1, x1) ^ BIT(i, 2, x2) ^ BIT(i, 3, x3) ^ BIT(i, 4, x4) ^ BIT(i, 5, x5) ^ BIT(i, 6, x6) ^   \
     BIT(i, 7, x7))
#define FOUR(i, ...)                                                                                                   \
    ENTRY((i), __VA_ARGS__), ENTRY((i) + 1U, __VA_ARGS__), ENTRY((i) + 2U, __VA_ARGS__), ENTRY((i) + 3U, __VA_ARGS__)
#define SIXTEEN(i, ...)                                                                                                \
    FOUR((i), __VA_ARGS__), FOUR((i) + 4U, __VA_ARGS__), FOUR((i) + 8U, __VA_ARGS__), FOUR((i) + 12U, __VA_ARGS__)
#define SIXTY_FOUR(i, ...)                                                                                             \
    SIXTEEN((i), __VA_ARGS__), SIXTEEN((i) + 16U, __VA_ARGS__), SIXTEEN((i) + 32U, __VA_ARGS__),                       \
        SIXTEEN((i) + 48U, __VA_ARGS__)
#define ROW(...)                                                                                                       \
    {                                                                                                                  \
        SIXTY_FOUR(0U, __VA_ARGS__), SIXTY_FOUR(64U, __VA_ARGS__), SIXTY_FOUR(128U, __VA_ARGS__),                      \
            SIXTY_FOUR(192U, __VA_ARGS__)                                                                              \
    }

static const uint32_t crc_rows[8][256] = {
    ROW(0x77073096U, 0xee0e612cU, 0x076dc419U, 0x0edb8832U, 0x1db71064U, 0x3b6e20c8U, 0x76dc4190U, 0xedb88320U),
    ROW(0x191b3141U, 0x32366282U, 0x646cc504U, 0xc8d98a08U, 0x4ac21251U, 0x958424a2U, 0xf0794f05U, 0x3b83984bU),
    ROW(0x01c26a37U, 0x0384d46eU, 0x0709a8dcU, 0x0e1351b8U, 0x1c26a370U, 0x384d46e0U, 0x709a8dc0U, 0xe1351b80U),
    ROW(0xb8bc6765U, 0xaa09c88bU, 0x8f629757U, 0xc5b428efU, 0x5019579fU, 0xa032af3eU, 0x9b14583dU, 0xed59b63bU),
    ROW(0x3d6029b0U, 0x7ac05360U, 0xf580a6c0U, 0x30704bc1U, 0x60e09782U, 0xc1c12f04U, 0x58f35849U, 0xb1e6b092U),
    ROW(0xcb5cd3a5U, 0x4dc8a10bU, 0x9b914216U, 0xec53826dU, 0x03d6029bU, 0x07ac0536U, 0x0f580a6cU, 0x1eb014d8U),
    ROW(0xa6770bb4U, 0x979f1129U, 0xf44f2413U, 0x33ef4e67U, 0x67de9cceU, 0xcfbd399cU, 0x440b7579U, 0x8816eaf2U),
    ROW(0xccaa009eU, 0x4225077dU, 0x844a0efaU, 0xd3e51bb5U, 0x7cbb312bU, 0xf9766256U, 0x299dc2edU, 0x533b85daU),
};

/* Four octets, the first of them lowest, with so many others behind them. */
static uint32_t crc_of_four(uint32_t octets, unsigned behind)
{
    return crc_rows[behind + 3][octets & 0xffU] ^ crc_rows[behind + 2][octets >> 8 & 0xffU] ^
           crc_rows[behind + 1][octets >> 16 & 0xffU] ^ crc_rows[behind][octets >> 24];
}

/* The last four do not wait for the remainder. */
static uint32_t crc_eight(uint32_t crc, const uint8_t *octets)
{
    return crc_of_four((uint32_t)hash_half_word(octets) ^ crc, 4) ^ crc_rows[3][octets[4]] ^ crc_rows[2][octets[5]] ^
           crc_rows[1][octets[6]] ^ crc_rows[0][octets[7]];
}

uint32_t crc32_add(uint32_t crc, const uint8_t *octets, size_t length)
{
    crc = ~crc;
    for (; length >= 8; octets += 8, length -= 8) {
        crc = crc_eight(crc, octets);
    }
    if (length >= 4) {
        crc = crc_of_four((uint32_t)hash_half_word(octets) ^ crc, 0);
        octets += 4;
        length -= 4;
    }
    for (; length > 0; octets++, length--) {
        crc = crc >> 8 ^ crc_rows[0][(crc ^ *octets) & 0xffU];
    }
    return ~crc;
}
