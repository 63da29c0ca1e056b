//! Final output of `up`: the addresses of all servers and the next commands.

use cluster::ClusterFile;
use cluster::clock::now;
use cluster::home::ClusterHome;
use cluster::output;
use region_api::wire::DrawSettings;

/// Prints the addresses of the shop, its door page and its mails, then those of all servers.
pub(super) fn print_addresses(cluster: &ClusterFile) {
    if let Some(region) = cluster.regions.first() {
        output::line(format_args!("Shop:  {}", region.public));
        let code_file = region.door_token_file.display();
        output::line(format_args!("Door:  {}/door   (access code in {code_file})", region.public));
    }
    if let Some(mail_viewer) = &cluster.mail_viewer {
        output::line(format_args!("Mails: {mail_viewer}"));
    }
    output::line("");
    let mut listing = output::table(&["server", "address", "for operators"]);
    for region in &cluster.regions {
        listing.add_row([&format!("region {}", region.region), &region.public, &region.admin]);
    }
    for edge in &cluster.edges {
        let dns = format!("{} (DNS for {})", edge.dns, edge.zone);
        listing.add_row([&edge.edge, &dns, &edge.admin]);
    }
    for arbiter in &cluster.arbiters {
        listing.add_row([
            &format!("arbiter {}", arbiter.id),
            &arbiter.peer_url,
            &arbiter.operator_url,
        ]);
    }
    if let Some(sandbox) = &cluster.sandbox {
        listing.add_row(["sandbox payments", &sandbox.url, "no rate limits"]);
    }
    output::line(listing);
}

/// Prints the link to the console, or why there is none.
pub(super) fn print_console_link(link: anyhow::Result<String>) {
    let program = common::program_name::name();
    match link {
        Ok(link) => output::line(format_args!(
            "\nConsole: {link}\n         (signs you in once; `{program} up` prints a new link)"
        )),
        Err(error) => output::note(format_args!("no link to the console: {error:#}")),
    }
}

/// Prints the next commands.
pub(super) fn print_next_steps(
    home: &ClusterHome,
    has_demo: bool,
    open_draw: Option<&DrawSettings>,
) {
    let program = common::program_name::name();
    output::line("");
    if has_demo {
        output::line("Buy a ticket:    open the shop in a browser");
        output::line("Get seats:       open /concerts/theatre in the shop");
        output::line(format_args!("Simulate buyers: {program} load --concert demo --users 2000"));
    }
    if let Some(DrawSettings { name, entry_closes_at, .. }) = open_draw {
        let minutes = entry_closes_at.ms().saturating_sub(now().ms()).div_ceil(60_000);
        output::line(format_args!(
            "Enter a draw:    open /concerts/{name} in the shop within {minutes} min, and run \
             `{program} draw watch {name}`"
        ));
    }
    output::line(format_args!(
        "Stop:            {program} down   (keeps data and logs in {})",
        home.path().display()
    ));
}
