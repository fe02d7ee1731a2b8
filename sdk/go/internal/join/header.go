// Package join implements the headers and marker branches with which a request joins the transaction of its sender. They are
// those of the Java SDK; see docs/guides/shared-coordinator.md#context-signatures.
package join

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"holdfast.io/holdfast/internal/rpc"
)

// The names of the headers.
const (
	ContextHeader     = "holdfast-context"
	SignatureHeader   = "holdfast-context-signature"
	DestinationHeader = "holdfast-context-destination"
)

// ErrMalformed is returned for a header that no SDK has written.
var ErrMalformed = errors.New("the header " + ContextHeader + " is malformed")

var form = regexp.MustCompile(`^(([A-Za-z0-9_.*+%-]+);(\d{1,6}(?:\.\d{1,6}){0,15});(\d{1,12}))(?:;([0-9a-f]{32}))?$`)

// A Header names a transaction and a request within it.
type Header struct {
	Gid  string
	Path Path
	// Remaining is zero if the request was sent after the end of the transaction.
	Remaining time.Duration
	// Content is the text that signatures cover.
	Content string
	// Signature was made with the token of the sender. It may be empty.
	Signature string
}

// NewHeader signs the header with the token, if there is one.
func NewHeader(gid string, path Path, remaining time.Duration, token string) Header {
	h := Header{Gid: gid, Path: path, Remaining: remaining, Content: fmt.Sprintf("%s;%s;%d", Escape(gid), path, remaining.Milliseconds())}
	if token != "" {
		h.Signature = sign([]byte(token), h.Content)
	}
	return h
}

// Escape encodes a value with the characters that the coordinator and the Java SDK accept.
func Escape(value string) string {
	return strings.ReplaceAll(url.QueryEscape(value), "~", "%7E")
}

// ParseHeader does not verify the signature.
func ParseHeader(text string) (Header, error) {
	parts := form.FindStringSubmatch(text)
	if parts == nil {
		return Header{}, ErrMalformed
	}
	gid, err := url.QueryUnescape(parts[2])
	if err != nil {
		return Header{}, ErrMalformed
	}
	millis, _ := strconv.ParseInt(parts[4], 10, 64)
	return Header{Gid: gid, Path: Path(parts[3]), Remaining: time.Duration(millis) * time.Millisecond, Content: parts[1], Signature: parts[5]}, nil
}

func (h Header) String() string {
	return strings.TrimSuffix(h.Content+";"+h.Signature, ";")
}

// IsSignedWith reports whether the sender has the same token.
func (h Header) IsSignedWith(token string) bool {
	return hmac.Equal([]byte(h.Signature), []byte(sign([]byte(token), h.Content)))
}

// KeySignatures returns the value of SignatureHeader. It is empty if no key covers the tenant of the gid.
func (h Header) KeySignatures(identity *rpc.HelloReply) string {
	tenant := h.Gid[:max(0, strings.IndexByte(h.Gid, ':'))]
	var signatures []string
	for _, key := range identity.GetContextKeys() {
		switch identity.GetTenant() {
		case "":
			signatures = append(signatures, sign(mac(key, tenant), h.Content))
		case tenant:
			signatures = append(signatures, sign(key, h.Content))
		}
	}
	return strings.Join(signatures, ";")
}

// HasKeySignature reports whether one of the received signatures was made with a key of the identity.
func (h Header) HasKeySignature(received string, identity *rpc.HelloReply) bool {
	candidates := strings.Split(received, ";")
	for expected := range strings.SplitSeq(h.KeySignatures(identity), ";") {
		if expected != "" && slices.ContainsFunc(candidates, func(each string) bool { return hmac.Equal([]byte(each), []byte(expected)) }) {
			return true
		}
	}
	return false
}

// Destination returns the value of DestinationHeader for an encoded URL path or the full name of a gRPC method.
func Destination(path string) string {
	return Hash(strings.TrimPrefix(path, "/"), "")
}

// Hash returns 32 hexadecimal digits. They are stored, and must equal those of the Java SDK.
func Hash(first, second string) string {
	sum := sha256.Sum256([]byte(first + "\n" + second))
	return hex.EncodeToString(sum[:16])
}

func sign(key []byte, content string) string {
	return hex.EncodeToString(mac(key, content)[:16])
}

func mac(key []byte, content string) []byte {
	hash := hmac.New(sha256.New, key)
	hash.Write([]byte(content))
	return hash.Sum(nil)
}
