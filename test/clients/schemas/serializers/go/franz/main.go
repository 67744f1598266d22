// Calls each operation of franz-go's registry client on the empty registry at the URL of the first argument.
// Prints one line for each result. ../../franz-go.test.ts has the expected lines.
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/twmb/franz-go/pkg/sr"
)

const (
	first   = `{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}`
	widened = `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}`
	changed = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}`
)

func describe(value any) any {
	switch typed := value.(type) {
	case sr.SubjectSchema:
		return fmt.Sprintf("%s/%d=%d", typed.Subject, typed.Version, typed.ID)
	case []sr.SubjectSchema:
		var all []any
		for _, schema := range typed {
			all = append(all, describe(schema))
		}
		return all
	}
	return value
}

// show returns a function, so that a call with two results can be its argument.
func show(name string) func(any, error) {
	return func(value any, err error) {
		var refusal *sr.ResponseError
		if errors.As(err, &refusal) {
			fmt.Println(name+": error", refusal.ErrorCode)
		} else if err != nil {
			fmt.Println(name+": failure", err)
		} else {
			fmt.Println(name+":", describe(value))
		}
	}
}

func level(results []sr.CompatibilityResult) (any, error) { return results[0].Level, results[0].Err }

func mode(results []sr.ModeResult) (any, error) { return results[0].Mode, results[0].Err }

func main() {
	ctx := context.Background()
	// The default client has a timeout of 5 seconds, which an overloaded machine could reach.
	client, err := sr.NewClient(sr.URLs(os.Args[1]), sr.HTTPClient(&http.Client{}))
	if err != nil {
		panic(err)
	}
	registerAndRead(ctx, client)
	configure(ctx, client)
	remove(ctx, client)
}

func registerAndRead(ctx context.Context, client *sr.Client) {
	show("types")(client.SupportedTypes(ctx))
	show("create")(client.CreateSchema(ctx, "orders", sr.Schema{Schema: first}))
	show("register")(client.RegisterSchema(ctx, "orders", sr.Schema{Schema: widened}, -1, -1))
	show("incompatible")(client.CreateSchema(ctx, "orders", sr.Schema{Schema: changed}))
	verdict, err := client.CheckCompatibility(sr.WithParams(ctx, sr.Verbose), "orders", -1, sr.Schema{Schema: changed})
	show("check")([]bool{verdict.Is, len(verdict.Messages) > 0}, err)
	references := []sr.SchemaReference{{Name: "Order", Subject: "orders", Version: 1}}
	show("refer")(client.CreateSchema(ctx, "a/b c", sr.Schema{Schema: `["null","Order"]`, References: references}))
	show("referrers")(client.SchemaReferences(ctx, "orders", 1))
	show("look up")(client.LookupSchema(sr.WithParams(ctx, sr.Normalize), "orders", sr.Schema{Schema: " " + first}))
	show("subjects")(client.Subjects(ctx))
	show("page")(client.Subjects(sr.WithParams(ctx, sr.Offset(1), sr.Limit(1))))
	show("versions")(client.SubjectVersions(ctx, "orders"))
	show("schemas")(client.Schemas(ctx, "orders"))
	show("all")(client.AllSchemas(sr.WithParams(ctx, sr.LatestOnly)))
	latest, err := client.SchemaByVersion(ctx, "orders", -1)
	show("latest")(latest, err)
	text, err := client.SchemaTextByVersion(ctx, "orders", 1)
	show("text of version")(text == first, err)
	text, err = client.SchemaTextByID(ctx, 2)
	show("text of id")(text == widened, err)
	schema, err := client.SchemaByID(ctx, 3)
	show("references of id")(schema.References, err)
	show("subjects of id")(client.SubjectsByID(ctx, 2))
	show("versions of id")(client.SchemaVersionsByID(ctx, 2))
	show("usages of id")(client.SchemaUsagesByID(ctx, 2))
	show("unknown id")(client.SchemaByID(ctx, 99))
	byGUID, err := client.SchemaByGUID(ctx, latest.GUID)
	show("text of guid")(byGUID.Schema.Schema == widened, err)
	show("ids of guid")(client.SchemaIDsByGUID(ctx, latest.GUID))
}

func configure(ctx context.Context, client *sr.Client) {
	show("global level")(level(client.Compatibility(ctx)))
	show("set level")(level(client.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatFull}, "orders")))
	show("level")(level(client.Compatibility(ctx, "orders")))
	show("reset level")(nil, client.ResetCompatibility(ctx, "orders")[0].Err)
	show("inherited level")(level(client.Compatibility(sr.WithParams(ctx, sr.DefaultToGlobal), "orders")))
	show("global mode")(mode(client.Mode(ctx)))
	show("set mode")(mode(client.SetMode(ctx, sr.ModeImport, "old")))
	show("import")(client.CreateSchemaWithIDAndVersion(ctx, "old", sr.Schema{Schema: changed}, 50, 7))
	show("reset mode")(mode(client.ResetMode(ctx, "old")))
	show("in a context")(client.RegisterSchema(ctx, ":.eu:orders", sr.Schema{Schema: changed}, -1, -1))
	show("contexts")(client.Contexts(ctx))
}

func remove(ctx context.Context, client *sr.Client) {
	show("delete a reference")(nil, client.DeleteSchema(ctx, "orders", 1, sr.SoftDelete))
	show("delete a version")(nil, client.DeleteSchema(ctx, "orders", 2, sr.SoftDelete))
	show("deleted versions")(client.SubjectVersions(sr.WithParams(ctx, sr.DeletedOnly), "orders"))
	show("remove a version")(nil, client.DeleteSchema(ctx, "orders", 2, sr.HardDelete))
	show("remove a live subject")(client.DeleteSubject(ctx, ":.eu:orders", sr.HardDelete))
	show("delete a subject")(client.DeleteSubject(ctx, ":.eu:orders", sr.SoftDelete))
	show("remove a subject")(client.DeleteSubject(ctx, ":.eu:orders", sr.HardDelete))
	show("delete a context")(nil, client.DeleteContext(ctx, ".eu"))
	show("contexts at the end")(client.Contexts(ctx))
}
