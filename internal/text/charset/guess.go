package charset

import (
	"math"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Alphabets list the letters beyond ASCII, for one language after another. Those before the slash are the frequent ones.
const (
	western    = "äöüß/é éèà/çêâîôûùëïœ áéíóñú/üºª ãçéáíó/õêúâôàºª àèù/éìò åäö/é åæø/é áðíó/éúýþæö àéèóí/çòúïü é/ëïöü äõü/öšž"
	central    = "łęążóśćń/ź áíéěřčžýš/ůúňťďó áíéčžýšúľť/ňôäďóĺŕ áéóöőíüű/ú čšžć/đ ăîşţ/â"
	turkish    = "ıüşçğö/İâî"
	baltic     = "ėšųžįą/čęū āēīš/ūžņļķģč"
	cyrillic   = "оеаинтсрвлкмдпуі/яыьгзбчйхжшюцщэфъёїєґўјљњћђџ"
	greek      = "αοιετσνηυρπκμλςάέίόή/ωδγχθφβξζψύώϊϋΐ"
	hebrew     = "יוהלארתבמשנם/עדקחפסכגטצןזךףץ"
	arabic     = "اليمونرتبةعد/فسهكقحأجشطصىخإضزثذغءئظآؤپچژگک"
	thai       = "านรอกเงมยลวดทสตะปบคหแไ\u0e48\u0e49\u0e31\u0e35\u0e34/พขจใชโำผถซศณษธภญฟฐฉฝฮๆ\u0e37\u0e39\u0e38\u0e47\u0e4c\u0e36"
	usualSigns = "€£¥¢·§°µ±²³½¼¾÷™×©®‘’“”„–—…•¿¡№"
)

// candidates are the charsets that can be guessed. Of two that fit equally well, the earlier one wins.
var candidates = []struct {
	name      string
	alphabets string
	// frequent has the ranges of two-byte codes that everyday text consists of.
	frequent [][2]int
}{
	{name: "windows-1252", alphabets: western},
	{name: "ibm850", alphabets: western},
	{name: "ibm437", alphabets: western},
	{name: "windows-1250", alphabets: central},
	{name: "iso-8859-2", alphabets: central},
	{name: "ibm852", alphabets: central},
	{name: "windows-1254", alphabets: turkish},
	{name: "windows-1257", alphabets: baltic},
	{name: "windows-1251", alphabets: cyrillic},
	{name: "ibm866", alphabets: cyrillic},
	{name: "windows-1253", alphabets: greek},
	{name: "windows-1255", alphabets: hebrew},
	{name: "windows-1256", alphabets: arabic},
	{name: "windows-874", alphabets: thai},
	{name: "shift_jis", frequent: [][2]int{{0x8140, 0x8396}, {0x889f, 0x9872}}},
	{name: "euc-kr", frequent: [][2]int{{0xa1a1, 0xa1fe}, {0xb0a1, 0xc8fe}}},
	{name: "gbk", frequent: [][2]int{{0xa1a1, 0xa3fe}, {0xb0a1, 0xd7f9}}},
	{name: "euc-jp", frequent: [][2]int{{0xa1a1, 0xa5f6}, {0xb0a1, 0xcfd3}}},
	{name: "big5", frequent: [][2]int{{0xa140, 0xc67e}}},
}

// What a byte adds to the score of a charset. Scores are whole numbers, because all members must make the same guess.
const (
	frequentScore = 4
	usualScore    = 3
	oddScore      = -6
)

// guess returns the charset in which a text looks most like a language.
func guess(text []byte) (name string) {
	best := math.MinInt
	for i, c := range candidates {
		runes, score := decode(text, c.name), 0
		if c.frequent != nil {
			score = pairScore(text, c.frequent)
		}
		for alphabet := range strings.FieldsSeq(c.alphabets) {
			score = max(score, letterScore(runes, alphabet))
		}
		if i == 0 { // a single rare letter is no reason to leave the most common charset
			score += frequentScore - usualScore
		}
		if score += oddScore * oddities(runes); score > best {
			best, name = score, c.name
		}
	}
	return name
}

// letterScore rates a text in a charset with one byte for each character.
func letterScore(text []rune, alphabet string) (score int) {
	frequent, rare, _ := strings.Cut(alphabet, "/")
	for i, r := range text {
		before, after := at(text, i-1), at(text, i+1)
		switch lower := unicode.ToLower(r); {
		case r < utf8.RuneSelf:
		case r == 'µ' && !unicode.IsLetter(before) && strings.ContainsRune("glLms", after):
			score += 2 * frequentScore // a unit, as in a dose
		case isBox(r):
			if isRule(before) || isRule(after) {
				score += frequentScore + 1
			} else if isBar(r) {
				score += usualScore - 1
			}
		case strings.ContainsRune("«»\u00a0", r):
			score += frequentScore
		case strings.ContainsRune(usualSigns, r):
			score += usualScore
		case !isLetter(before) && !isLetter(after):
			if strings.ContainsRune(alphabet, lower) {
				score += usualScore - 1
			}
		case strings.ContainsRune(frequent, lower):
			score += frequentScore
		case strings.ContainsRune(rare, lower), strings.ContainsRune(rare, r):
			score += usualScore
		}
	}
	return score
}

// pairScore rates a text in a charset with two bytes for each character beyond ASCII.
func pairScore(text []byte, frequent [][2]int) (score int) {
	for i := 0; i+1 < len(text); i++ {
		if text[i] < utf8.RuneSelf {
			continue
		}
		code := int(text[i])<<8 | int(text[i+1])
		i++
		for _, span := range frequent {
			if span[0] <= code && code <= span[1] && text[i] >= byte(frequent[0][0]) {
				score += frequentScore
				if text[i] >= utf8.RuneSelf {
					score += usualScore
				}
			}
		}
	}
	return score
}

// oddities counts what is rare in any language, but common in text that is read in the wrong charset.
func oddities(text []rune) (n int) {
	for i, r := range text {
		before, after := at(text, i-1), at(text, i+1)
		odd := false
		switch {
		case r < utf8.RuneSelf, strings.ContainsRune("µμΩß’´–—·", r): // these stand beside any letter
		case r == utf8.RuneError, unicode.In(r, unicode.Cc, unicode.Co):
			odd = true
		case r >= 0x2e80: // East Asian text has Latin words without spaces around them
			odd = (isLatin(before) || isLatin(after)) && before < utf8.RuneSelf && after < utf8.RuneSelf
		case isBox(r) && !isBar(r):
			odd = isLetter(before) || isLetter(after)
		case unicode.Is(unicode.Inherited, r):
		case r >= 0x2190 && !isBar(r): // arrows and the like
		case !isLetter(r):
			odd = isLetter(before) && isLetter(after)
		case unicode.IsLower(before) && unicode.IsUpper(r), unicode.IsLower(r) && unicode.IsUpper(after), r == before && r == after:
			odd = true
		case isLatin(r):
			odd = before >= utf8.RuneSelf && after >= utf8.RuneSelf && isLatin(before) && isLatin(after)
		default:
			odd = isLatin(before) || isLatin(after) || strings.ContainsRune("ςךםןףץة", r) && isLetter(after) // these end a word
		}
		if odd {
			n++
		}
	}
	return n
}

// at returns a space beyond the ends of the text.
func at(text []rune, i int) rune {
	if i < 0 || i >= len(text) {
		return ' '
	}
	return text[i]
}

func isLetter(r rune) bool { return unicode.IsLetter(r) || unicode.IsMark(r) }
func isLatin(r rune) bool  { return unicode.Is(unicode.Latin, r) }
func isBox(r rune) bool    { return 0x2500 <= r && r < 0x25a0 }
func isBar(r rune) bool    { return r == '│' || r == '║' }
func isRule(r rune) bool   { return r == '─' || r == '═' }
