package join

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"holdfast.io/holdfast/internal/rpc"
)

// Java adds this to the number of a request whose response it does not see.
const unobserved = 500_000

// A Path has the numbers of the requests that have led to a joined request, such as 2.1. The ids of its branches start with it.
type Path string

// PathOfBranch returns the path for the work of a Try. Its first number is one that no caller gives a request.
func PathOfBranch(branchID string) Path {
	hash, _ := strconv.ParseUint(Hash(branchID, "")[:16], 16, 64)
	return Path(fmt.Sprintf("0.%d.%d", hash%unobserved, hash/unobserved%unobserved))
}

// ReservedMarker is the id of the branch which shows that a nested request at or below the path has made a reservation.
func (p Path) ReservedMarker() string {
	return string(p) + ".reserved"
}

// LostMarker returns a branch that is never tried. It turns a confirmation into a cancellation.
func (p Path) LostMarker() *rpc.Branch {
	return &rpc.Branch{BranchId: string(p) + ".lost"}
}

// A Reservation is a Try that has succeeded in a joined request.
type Reservation struct {
	Branch  string
	Payload []byte
}

// A Request creates the marker branches of one incoming request. Markers have no calls. Their ids are those that a second request
// with the same header would register, and their content differs, so the coordinator accepts only one of the two.
type Request struct {
	Path Path
	// Target is the method and URI, or the gRPC method.
	Target string
	// Nonce is unique.
	Nonce string
}

// Markers are recorded together with the reservations. A streamed response can record several batches.
func (r Request) Markers(batch int, reservations []Reservation) []*rpc.Branch {
	request := Hash(r.Target, strconv.Itoa(batch))
	markers := []*rpc.Branch{marker(string(r.Path)+".request-"+request[:8], r.Nonce)}
	var names, fingerprints []string
	for _, each := range reservations {
		names = append(names, each.Branch)
		fingerprints = append(fingerprints, Hash(each.Branch, base64.StdEncoding.EncodeToString(each.Payload)))
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		markers = append(markers, marker(string(r.Path)+".target-"+Hash(name, "")[:8], r.Nonce))
	}

	numbers := strings.Split(string(r.Path), ".")
	masked := slices.Clone(numbers)
	for index, text := range numbers {
		if len(numbers) > 1 {
			markers = append(markers, marker(Path(strings.Join(numbers[:index+1], ".")).ReservedMarker(), ""))
		}
		if number, _ := strconv.Atoi(text); number >= unobserved {
			masked[index] = "*"
		}
	}
	if !slices.Equal(masked, numbers) {
		// The sender may have retried under another number without giving this request up.
		slices.Sort(fingerprints)
		reserved := Hash(request, strings.Join(fingerprints, ","))
		markers = append(markers, marker("once-"+Hash(strings.Join(masked, "."), reserved), string(r.Path)))
	}
	return markers
}

// NestedMarker is recorded if the request's own requests have made reservations.
func (r Request) NestedMarker() *rpc.Branch {
	return marker(string(r.Path)+".target", r.Nonce)
}

func marker(id, content string) *rpc.Branch {
	return &rpc.Branch{BranchId: id, Payload: []byte(`"` + content + `"`)}
}
