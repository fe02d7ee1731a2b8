package holdfast_test

import (
	"encoding/json"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestAWrongPayloadTypeDoesNotCompile(t *testing.T) {
	program := string(must(os.ReadFile("examples/quickstart/main.go")))
	for _, change := range [][3]string{
		{`Stock.Try(ctx, "tea")`, `Stock.Try(ctx, 7)`, "cannot use 7"},
		{"Confirm(ctx context.Context, tx pgx.Tx, item string)", "Confirm(ctx context.Context, tx pgx.Tx, item int)", "does not match"},
	} {
		source, overlay := filepath.Join(t.TempDir(), "main.go"), filepath.Join(t.TempDir(), "overlay.json")
		is(t, os.WriteFile(source, []byte(strings.Replace(program, change[0], change[1], 1)), 0o600), nil)
		is(t, os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": map[string]string{"examples/quickstart/main.go": source}})), 0o600), nil)
		output, err := osexec.Command("go", "build", "-overlay", overlay, "-o", os.DevNull, "./examples/quickstart").CombinedOutput()
		if err == nil || !strings.Contains(string(output), change[2]) {
			t.Errorf("%s: %v\n%s", change[1], err, output)
		}
	}
}
