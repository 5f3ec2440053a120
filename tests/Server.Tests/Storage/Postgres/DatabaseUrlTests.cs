using Npgsql;
using Xunit;

namespace Starling.Server.Tests.Storage.Postgres;

public sealed class DatabaseUrlTests
{
    [Theory]
    [InlineData("Host=db;Password=a://b", "Host=db;Password=a://b")]
    [InlineData("postgres://db", "Host=db")]
    [InlineData("postgresql://me:p%40ss%3B@db:6432/runs", "Host=db:6432;Database=runs;Username=me;Password='p@ss;'")]
    [InlineData("postgresql:///runs?host=/run/postgresql", "Database=runs;Host=/run/postgresql")]
    [InlineData(
        "postgresql://a:1,[::1]:2/runs?sslmode=verify-full&target_session_attrs=primary",
        "Host=a:1,[::1]:2;Database=runs;SSL Mode=VerifyFull;Target Session Attributes=primary")]
    [InlineData("postgres://db?sslmode=require&sslrootcert=ca.pem", "Host=db;SSL Mode=VerifyCA;Root Certificate=ca.pem")]
    [InlineData("Host=db;SSL Mode=Require;Root Certificate=ca.pem", "Host=db;SSL Mode=VerifyCA;Root Certificate=ca.pem")]
    [InlineData("Host=db;SSL Mode=Require", "Host=db;SSL Mode=Require")]
    [InlineData("postgres://db?sslrootcert=system", "Host=db;SSL Mode=VerifyFull")]
    [InlineData("postgres://db?target_session_attrs=read-write", "Host=db")]
    [InlineData("Host=db;Target Session Attributes=primary", "Host=db")]
    public void AUrl_BecomesAConnectionString(string url, string expected) => Assert.Equal(
        new NpgsqlConnectionStringBuilder(expected).ConnectionString,
        new NpgsqlConnectionStringBuilder(DatabaseUrl.ToConnectionString(url)).ConnectionString);

    [Theory]
    [InlineData("postgresql://me:un?secret@db/runs", "unsupported parameter")]
    [InlineData("postgresql://me:secret@db/runs?sslmode=secret", "invalid value for sslmode")]
    public void AnInvalidUrl_IsRejected_WithoutItsPassword(string url, string reason)
    {
        var message = Assert.Throws<InputException>(() => DatabaseUrl.ToConnectionString(url)).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("secret", message);
    }
}
